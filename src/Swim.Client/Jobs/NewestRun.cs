using Grpc.Core;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Finds the newest run of a workflow method that may have continued as new runs. Bulk actions use it, because they follow a chain even if
/// an earlier release stored it as not followed.
/// </summary>
internal static class NewestRun
{
    private const int ReadsMax = 100;

    /// <summary>Returns the newest run of the workflow's chain, or the workflow itself. The result has at most one task.</summary>
    public static Task<Workflow> FindAsync(SwimClient client, string id, string @namespace, CancellationToken cancel) =>
        FindAsync(request => client.Caller.GetPageAsync(request, TimeSpan.Zero, null, cancel), id, @namespace);

    /// <inheritdoc cref="FindAsync(SwimClient, string, string, CancellationToken)"/>
    public static async Task<Workflow> FindAsync(Func<GetWorkflowRequest, Task<Workflow>> get, string id, string @namespace)
    {
        var run = await ReadAsync(id).ConfigureAwait(false);

        // Only the first run always knows the newest. Its link can be behind, so it counts only if it leads further.
        if (run.Chain is { NextId.Length: > 0, RunNumber: > 1 } middle)
        {
            var first = await ReadAsync(middle.FirstId).ConfigureAwait(false);
            if (first.Chain?.NewestId is { } newest && newest != first.WorkflowId) first = await ReadAsync(newest).ConfigureAwait(false);
            if (first.Chain?.RunNumber > middle.RunNumber) run = first;
        }

        for (var reads = 0; run.Chain is { NextId.Length: > 0 } chain; reads++)
        {
            if (reads == ReadsMax)
                throw new SwimException(StatusCode.Unavailable, "BUSY", $"Workflow {id} keeps continuing as new runs. Try again.", true);
            run = await ReadAsync(chain.NewestId).ConfigureAwait(false);
        }

        return run;

        Task<Workflow> ReadAsync(string runId) =>
            get(new() { Namespace = @namespace, WorkflowId = runId, PageSize = 1, FollowChain = true });
    }
}
