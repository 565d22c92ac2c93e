using Grpc.Core;
using Swim.Client;
using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Cli.Commands;

/// <summary>
/// Finds the workflows that an erasure must not delete unasked. An entity is a workflow method with a key. It may serve many customers,
/// but it has the headers of its first caller, and that caller's labels too if it was enqueued like a job.
/// </summary>
internal static class SharedEntityCheck
{
    private const int MaxConcurrency = 32;

    /// <summary>Returns the matches that may be entities with state, and that have none of the labels as their own.</summary>
    public static async Task<List<WorkflowSummary>> FindAsync(
        SwimClient client, IEnumerable<WorkflowSummary> matches, IReadOnlyList<string> labels, CancellationToken cancel)
    {
        var keyed = matches.Where(static workflow => workflow.Key.Length > 0).ToList();
        var isShared = new bool[keyed.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancel };
        await Parallel.ForAsync(0, keyed.Count, options, async (index, token) =>
            isShared[index] = await MayBeSharedAsync(client, keyed[index], labels, token).ConfigureAwait(false)).ConfigureAwait(false);
        return [.. keyed.Where((_, index) => isShared[index])];
    }

    public static string Describe(WorkflowSummary workflow) =>
        $"'{workflow.Key}' may be an entity that others share, and it matches only through its first caller. To erase it, use --key.";

    private static async Task<bool> MayBeSharedAsync(
        SwimClient client, WorkflowSummary workflow, IReadOnlyList<string> labels, CancellationToken cancel)
    {
        try
        {
            var (@namespace, id) = (workflow.Namespace, workflow.WorkflowId);
            var run = await client.GetAsync(id, @namespace, cancel: cancel).ConfigureAwait(false);
            if (run is { Method: null } or { Chain: null, State: WorkflowState.Succeeded or WorkflowState.Cancelled }) return false;
            var input = await client.GetInputAsync(new() { Namespace = @namespace, WorkflowId = id }, cancel).ConfigureAwait(false);
            var inherited = input.Headers.TryGetValue(InheritedLabels.Header, out var lines) ? lines.Split('\n') : [];
            return labels.All(label => inherited.Any(line => line == label || line.StartsWith($"{label}=", StringComparison.Ordinal)));
        }
        catch (SwimException failure) when (failure.Status == StatusCode.NotFound)
        {
            // The workflow has been deleted since it was listed.
            return false;
        }
    }
}
