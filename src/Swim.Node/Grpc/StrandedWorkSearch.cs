using Grpc.Core;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Hosting;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>
/// Finds the unfinished workflows with <c>consistency: majority</c> that a member's departure would strand. A voter may no longer store its
/// workflows, so every live member is asked. A member that can't answer contributes nothing, and so never prevents a departure.
/// </summary>
internal sealed class StrandedWorkSearch(NodeParts parts, NodeId departing)
{
    private const int FoundMax = 100;
    private const int ConcurrentCallsMax = 32;

    // The state loop handles other input between two steps.
    private const int WorkflowsPerStep = 4_096;

    // A member returns what it has found after `ScanTime`, which leaves time for the response to arrive.
    private static readonly TimeSpan ScanTime = TimeSpan.FromSeconds(3), SearchTime = TimeSpan.FromSeconds(5);

    public async Task<StrandedWork> SearchClusterAsync(CancellationToken cancel)
    {
        var members = parts.Membership.Members.Members.Values.Where(member => member.IsLive || member.Id == parts.Self).ToList();
        var responses = new FindStrandedResponse?[members.Count];
        var deadline = DateTime.UtcNow + SearchTime;
        var limits = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCallsMax, CancellationToken = cancel };
        await Parallel.ForAsync(0, members.Count, limits,
            async (i, stop) => responses[i] = await AskAsync(members[i], deadline, stop).ConfigureAwait(false)).ConfigureAwait(false);
        var workflows = responses.SelectMany(static response => response?.Workflows.Take(FoundMax) ?? [])
            .DistinctBy(static workflow => workflow.WorkflowId).OrderBy(static workflow => workflow.WorkflowId, StringComparer.Ordinal);
        return new StrandedWork([.. workflows], responses.All(static response => response?.Complete == true));
    }

    public async Task<FindStrandedResponse> SearchLocallyAsync(CancellationToken cancel)
    {
        var found = new Dictionary<WorkflowId, string>();
        var timeout = Task.Delay(ScanTime, cancel);
        var bucket = 0;
        while (bucket < Buckets.Count && found.Count < FoundMax)
        {
            var first = bucket;
            var pending = parts.State.InspectRingAsync((placement, replica) => Scan(placement, replica, first));
            if (await Task.WhenAny(timeout, pending).ConfigureAwait(false) == timeout) break;
            if (await pending.ConfigureAwait(false) is not { IsReady: true } step) break;
            foreach (var (id, space) in step.Found) found[id] = space;
            bucket = step.NextBucket;
        }

        cancel.ThrowIfCancellationRequested();
        return new FindStrandedResponse
        {
            NodeId = $"{parts.Self}",
            Workflows =
            {
                found.Take(FoundMax).Select(static entry => new StrandedWorkflow { WorkflowId = $"{entry.Key}", Namespace = entry.Value }),
            },
            Complete = bucket == Buckets.Count && found.Count < FoundMax,
        };
    }

    // This runs on the state loop. A node that isn't ready may have outdated copies of workflows that have finished.
    private Step Scan(PlacementView placement, ReplicaView replica, int bucket)
    {
        var found = new Dictionary<WorkflowId, string>();
        for (var visited = 0; replica.IsReady && bucket < Buckets.Count && visited < WorkflowsPerStep; bucket++)
        {
            foreach (var cells in replica.FindInMemory(bucket)?.Workflows ?? [])
            {
                visited++;
                // A child has the voters of its parent, and users cancel the top-level workflow.
                if (found.Count < FoundMax && StrandedWorkflows.DependsOn(cells, departing, placement))
                    found[cells.Lineage?.Root ?? cells.Id] = cells.PeekSubmission()!.Namespace;
            }
        }

        return new Step(replica.IsReady, found, bucket);
    }

    private async Task<FindStrandedResponse?> AskAsync(MemberRecord member, DateTime deadline, CancellationToken cancel)
    {
        if (member.Id == parts.Self) return await SearchLocallyAsync(cancel).ConfigureAwait(false);
        try
        {
            using var call = new Cluster.ClusterClient(parts.InvokerOf(member))
                .FindStrandedAsync(new FindStrandedRequest { NodeId = $"{departing}" }, null, deadline, cancel);
            var response = await call.ConfigureAwait(false);
            // Another node may have taken over the member's address.
            return response.NodeId == $"{member.Id}" ? response : null;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    private sealed record Step(bool IsReady, Dictionary<WorkflowId, string> Found, int NextBucket);
}
