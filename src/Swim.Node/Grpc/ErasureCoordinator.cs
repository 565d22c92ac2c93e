using Grpc.Core;
using Swim.Core.Membership;
using Swim.Node.Security.Access;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Serves <c>EraseDeleted</c>. Each node rewrites its own files, so the call is forwarded to every member.</summary>
internal sealed class ErasureCoordinator(NodeParts parts, ServerCallContext context)
{
    private const string NoResponse = "It did not respond.";
    private const string Down = "It is down or unreachable. Start it, or remove it and wipe its disk.";
    private const string TooOld = "Its release can't erase data. Upgrade it.";

    public async Task<EraseDeletedResponse> EraseAsync(EraseDeletedRequest request)
    {
        ApiCall.Of(context)?.RequireUserUnless(request.Local);
        RequestText.Check("request_id", request.RequestId);
        var id = request.RequestId.Length > 0 ? request.RequestId : Guid.NewGuid().ToString("N");
        var here = EraseHereAsync(id);
        var others = request.Local ? [] : await EraseOnOthersAsync(id).ConfigureAwait(false);
        MemberErasure[] members = [await here.ConfigureAwait(false), .. others];
        return new EraseDeletedResponse
        {
            RequestId = id,
            Members = { members },
            Complete = members.All(static member => member.Problem.Length == 0),
        };
    }

    private static MemberErasure Missed(MemberRecord member, MemberMiss miss) => new()
    {
        NodeId = $"{member.Id}",
        Name = member.Meta.Name,
        InProgress = miss == MemberMiss.NoResponse,
        Problem = miss switch { MemberMiss.Down => Down, MemberMiss.TooOld => TooOld, _ => NoResponse },
    };

    private async Task<MemberErasure> EraseHereAsync(string id)
    {
        var result = new MemberErasure { NodeId = $"{parts.Self}", Name = parts.Name, InProgress = true, Problem = NoResponse };
        try
        {
            var progress = await parts.State.InspectRingAsync((_, replica) => replica.RequestErasure(id))
                .WaitAsync(MemberFanOut.CallTimeout, context.CancellationToken).ConfigureAwait(false)
                ?? throw CoreCalls.NotAccepted(parts);
            (result.InProgress, result.Problem) = (!progress.IsFinished, progress.Problem);
        }
        catch (TimeoutException)
        {
            // The result already says so.
        }

        return result;
    }

    private Task<MemberErasure[]> EraseOnOthersAsync(string id) => MemberFanOut.AskOthersAsync<MemberErasure>(
        parts,
        async (cluster, options) =>
            (await cluster.EraseDeletedAsync(new() { RequestId = id, Local = true }, options).ConfigureAwait(false)).Members,
        static result => result.NodeId, Missed, context.CancellationToken);
}
