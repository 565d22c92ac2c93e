using Grpc.Core;
using Swim.Core.Membership;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Grpc;

/// <summary>Serves <c>EraseDeleted</c>. Each node rewrites its own files, so the call is forwarded to every member.</summary>
internal sealed class ErasureCoordinator(NodeParts parts, ServerCallContext context)
{
    private const string NoResponse = "It did not respond.";
    private const string Down = "It is down or unreachable. Start it, or remove it and wipe its disk.";
    private const string TooOld = "Its release can't erase data. Upgrade it.";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    public async Task<EraseDeletedResponse> EraseAsync(EraseDeletedRequest request)
    {
        ApiCall.Of(context)?.RequireUserUnless(request.Local);
        RequestText.Check("request_id", request.RequestId);
        var id = request.RequestId.Length > 0 ? request.RequestId : Guid.NewGuid().ToString("N");
        var peers = parts.Members.Where(member =>
            !request.Local && member.Id != parts.Self && member.State != Core.Membership.MemberState.Left);
        var members = await Task.WhenAll([EraseHereAsync(id), .. peers.Select(peer => EraseOnAsync(peer, id))]).ConfigureAwait(false);
        return new EraseDeletedResponse
        {
            RequestId = id,
            Members = { members },
            Complete = members.All(static member => member.Problem.Length == 0),
        };
    }

    private static MemberErasure Missed(MemberRecord member, string problem) =>
        new() { NodeId = $"{member.Id}", Name = member.Meta.Name, InProgress = problem == NoResponse, Problem = problem };

    private async Task<MemberErasure> EraseHereAsync(string id)
    {
        var result = new MemberErasure { NodeId = $"{parts.Self}", Name = parts.Name, InProgress = true, Problem = NoResponse };
        try
        {
            var progress = await parts.State.InspectRingAsync((_, replica) => replica.RequestErasure(id))
                .WaitAsync(CallTimeout, context.CancellationToken).ConfigureAwait(false) ?? throw CoreCalls.NotAccepted(parts);
            (result.InProgress, result.Problem) = (!progress.IsFinished, progress.Problem);
        }
        catch (TimeoutException)
        {
            // The result already says so.
        }

        return result;
    }

    private async Task<MemberErasure> EraseOnAsync(MemberRecord member, string id)
    {
        if (!member.IsLive) return Missed(member, Down);
        try
        {
            using var call = new Cluster.ClusterClient(parts.InvokerOf(member))
                .EraseDeletedAsync(new() { RequestId = id, Local = true }, null, DateTime.UtcNow + CallTimeout, context.CancellationToken);
            // Check the ID, because another node may have taken over the member's address.
            return (await call.ConfigureAwait(false)).Members.FirstOrDefault(result => result.NodeId == $"{member.Id}")
                ?? Missed(member, NoResponse);
        }
        catch (RpcException failure)
        {
            // An older node requires a user's token for a method that it doesn't know.
            var isUnknown = failure.StatusCode is StatusCode.Unimplemented or StatusCode.Unauthenticated or StatusCode.PermissionDenied;
            return Missed(member, isUnknown ? TooOld : NoResponse);
        }
    }
}
