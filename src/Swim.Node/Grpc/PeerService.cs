using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.Node.Transport;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Takes in what other nodes of the cluster send; anybody else is refused and counted.</summary>
internal sealed class PeerService(NodeParts parts) : Peer.PeerBase
{
    // A credit costs both nodes as much as a batch does. Senders of every version have a window of four times as many frames.
    private const ulong CreditEveryFrames = 256;

    public override async System.Threading.Tasks.Task Exchange(
        IAsyncStreamReader<PeerFrames> requestStream, IServerStreamWriter<PeerCredit> responseStream, ServerCallContext context)
    {
        var from = SenderOf(context);
        CheckRecipient(context);
        ulong taken = 0;
        ulong creditAt = 0;
        // The streams of others stay open as long as they run; a node that stops would wait for them.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, parts.Stopping);
        try
        {
            while (await requestStream.MoveNext(end.Token).ConfigureAwait(false))
            {
                parts.State.OnFrames(from, requestStream.Current.Frames.Select(static frame => frame.Memory));
                taken += (ulong)requestStream.Current.Frames.Count;

                // A new stream and an empty message are always answered, so that a caller can try the connection.
                if (taken > CreditEveryFrames && taken < creditAt && requestStream.Current.Frames.Count > 0) continue;
                creditAt = taken + CreditEveryFrames;
                await responseStream.WriteAsync(new PeerCredit { Taken = taken }, end.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (parts.Stopping.IsCancellationRequested)
        {
            throw ApiErrors.Of(StatusCode.Unavailable, "STOPPING", "This node is stopping.", true);
        }
    }

    public override async Task<PeerBody> PushPull(PeerBody request, ServerCallContext context)
    {
        SenderOf(context);
        CheckRecipient(context);
        var answer = await parts.Membership.OnPushPullAsync(request.Body.Memory).WaitAsync(context.CancellationToken).ConfigureAwait(false);
        return answer is { } body
            ? new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) }
            : throw new RpcException(new Status(StatusCode.InvalidArgument, "Not a push-pull of this cluster."));
    }

    public override async Task<PeerBody> Ping(PeerBody request, ServerCallContext context)
    {
        SenderOf(context);
        var answer = await parts.Membership.OnStreamPingAsync(request.Body.Memory).WaitAsync(context.CancellationToken).ConfigureAwait(false);
        return answer is { } body
            ? new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) }
            : throw new RpcException(new Status(StatusCode.InvalidArgument, "Not a ping of this cluster for this node."));
    }

    private void CheckRecipient(ServerCallContext context)
    {
        if (context.RequestHeaders.GetValue(PeerStreams.RecipientHeader) is { } meant && !meant.Split(' ').Contains(parts.Self.ToString()))
            throw new RpcException(new Status(StatusCode.NotFound, "Another node has this address."));
    }

    private NodeId SenderOf(ServerCallContext context)
    {
        var cluster = context.RequestHeaders.GetValue(PeerStreams.ClusterHeader);
        var isOurs = ulong.TryParse(cluster, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) && id == parts.ClusterId;
        if (isOurs && NodeId.TryParse(context.RequestHeaders.GetValue(PeerStreams.NodeHeader), out var node)) return node;
        parts.Counters.Add("peer_calls_refused");
        throw new RpcException(new Status(StatusCode.PermissionDenied, "Only nodes of this cluster may call."));
    }
}
