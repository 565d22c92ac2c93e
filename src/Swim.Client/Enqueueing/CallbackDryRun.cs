using System.Runtime.ExceptionServices;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Holds the outcome of running the application's <c>OnEnqueue</c> callbacks on a copy of a job, with the services of one dependency
/// injection scope. <c>EnqueueHooks</c> compares the outcomes for several scopes to find out which scope has the caller's state, such as
/// its tenant.
/// </summary>
/// <remarks>
/// <c>Error</c> is the exception that a callback threw, if any. <c>ScopedServices</c> are the services that the callbacks resolved,
/// except for singletons.
/// </remarks>
internal sealed record CallbackDryRun(Dictionary<string, string?> Headers, Exception? Error, List<Type> ScopedServices)
{
    public static CallbackDryRun Run(List<EnqueueCallback> callbacks, EnqueuedJob job, GuessedScope scope)
    {
        var copy = new EnqueuedJob { Name = job.Name, Key = job.Key, Namespace = job.Namespace, IsSchedule = job.IsSchedule };
        foreach (var header in job.Headers) copy.Headers.Add(header);
        try
        {
            callbacks.ForEach(callback => callback.Invoke(copy, scope));
            return new(new(copy.Headers), null, scope.ScopedServices);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A callback may throw anything in a scope without a tenant.
            return new([], error, scope.ScopedServices);
        }
    }

    /// <summary>
    /// Returns true if the application has put state into this scope that differs from the outer scope. The other two arguments are dry
    /// runs in empty scopes. A header that differs even between those, such as a timestamp, is ignored.
    /// </summary>
    public bool Overrides(CallbackDryRun outer, CallbackDryRun emptyBefore, CallbackDryRun emptyAfter)
    {
        if (outer.Error is not null || Error?.Message != emptyBefore.Error?.Message) return true;
        return DifferencesFrom(emptyBefore).Except(emptyAfter.DifferencesFrom(emptyBefore)).Intersect(DifferencesFrom(outer)).Any();
    }

    /// <summary>Returns the names of the headers whose values differ between the two dry runs.</summary>
    public IEnumerable<string> DifferencesFrom(CallbackDryRun other) =>
        Headers.Keys.Union(other.Headers.Keys).Where(name => Headers.GetValueOrDefault(name) != other.Headers.GetValueOrDefault(name));

    /// <summary>Replaces the job's headers with those of this dry run, or rethrows the callback's exception.</summary>
    public void ApplyTo(EnqueuedJob job)
    {
        if (Error is not null) ExceptionDispatchInfo.Throw(Error);
        job.Headers.Clear();
        foreach (var header in Headers) job.Headers.Add(header);
    }
}
