using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the progress report for a node that is leaving its cluster: the tasks that are still running, and the buckets that each new owner
/// is still missing.
/// </summary>
internal static class HandoffMapping
{
    /// <summary>Queries the state loop for the current progress.</summary>
    public static async Task<LeaveResponse> GetProgressAsync(NodeParts parts, bool isLeaving, CancellationToken cancel)
    {
        var snapshot = await parts.State.GetSnapshotAsync().WaitAsync(cancel).ConfigureAwait(false);
        var missing = await parts.State.GetPendingHandoffAsync().WaitAsync(cancel).ConfigureAwait(false);
        if (snapshot is null || missing is null) throw CoreCalls.NotAccepted(parts);
        var response = new LeaveResponse { Leaving = isLeaving, TasksRunning = snapshot.TasksRunning, Buckets = snapshot.HandoffBuckets };
        var members = parts.Membership.Members.Members;
        foreach (var (node, buckets) in missing)
        {
            var wait = new LeaveWait { NodeId = node.ToString(), Buckets = buckets };
            if (members.TryGetValue(node, out var member)) (wait.Name, wait.State) = (member.Meta.Name, ProtoMapping.ToProto(member.State));
            response.Waits.Add(wait);
        }

        return response;
    }
}
