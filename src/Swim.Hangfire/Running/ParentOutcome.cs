using System.Reflection;
using Hangfire;
using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Running;

/// <summary>
/// Supplies the parameters of <c>[FromResult]</c> and <c>[FromException]</c>. They can be large, so attempts read them from the parent.
/// </summary>
internal static class ParentOutcome
{
    /// <summary>The entry in a succeeded state that takes the place of a result that was too large to store.</summary>
    public const string ResultDropped = nameof(ResultDropped);

    public static bool NeedsResult(Job job) => Has<FromResultAttribute>(job);

    /// <summary>Adds the parent's outcome to the parameters of a continuation whose workflow is <paramref name="run"/>.</summary>
    /// <exception cref="UnsupportedException">The job needs a result that isn't available.</exception>
    public static void Pass(JobPayload payload, Job job, V1.Workflow run, IStorageConnection connection)
    {
        if (payload.Parent is null || !Has<FromParameterAttribute>(job)) return;
        // The parent may have been removed or requeued since it released this job.
        var outcome = run.Tasks[0].OutputJson is { Length: > 0 } signal ? StoredJson.Read<string?>(signal) : null;
        var parent = connection.GetStateData(payload.Parent.Id);
        outcome ??= parent?.Name;
        if (parent?.Name != outcome) parent = null;

        if (outcome == SucceededState.StateName)
        {
            if (NeedsResult(job)) RequireResult(payload.Parent.Id, parent);
            if (Entry("Result") is { } result) payload.Parameters["AntecedentResult"] = result;
        }
        else if (outcome == DeletedState.StateName)
        {
            // Hangfire reads this text as an OperationCanceledException.
            payload.Parameters["AntecedentException"] = Entry("Exception") ?? "OCE";
        }

        string? Entry(string name) => parent is not null && parent.Data.TryGetValue(name, out var value) ? value : null;
    }

    /// <summary>Keeps a continuation from running with a default value in place of a result that has been lost.</summary>
    public static void RequireResult(string parentId, StateData? parent)
    {
        if (parent is not null && !parent.Data.ContainsKey(ResultDropped)) return;
        var cause = parent is null ? "has expired, or has been deleted or requeued" : "returned a result that was too large to store";
        throw new UnsupportedException($"[FromResult] when the parent ({parentId}) {cause}", "Keep the result in your own database.");
    }

    private static bool Has<T>(Job job) => job.Method.GetParameters().Any(static parameter => parameter.IsDefined(typeof(T)));
}
