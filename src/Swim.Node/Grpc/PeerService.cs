using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.Node.Transport;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Implements the <c>Peer</c> gRPC service, which receives messages from the other nodes of the cluster. Calls that don't name this cluster
/// are rejected and counted.
/// </summary>
internal sealed class PeerService(NodeParts parts) : Peer.PeerBase
{
    // A credit tells the sender how many frames have been received, for flow control. It costs both nodes as much as a batch of frames, so
    // credits are sent sparingly. Senders of every version have a window of four times this many frames.
    private const ulong CreditEveryFrames = 256;

    public override async System.Threading.Tasks.Task Exchange(
        IAsyncStreamReader<PeerFrames> requestStream, IServerStreamWriter<PeerCredit> responseStream, ServerCallContext context)
    {
        var from = SenderOf(context);
        CheckRecipient(context);
        ulong received = 0;
        ulong nextCreditAt = 0;
        // A peer keeps its stream open for as long as it runs, so the stream must be cancelled when this node stops.
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, parts.Stopping);
        try
        {
            while (await requestStream.MoveNext(cancellation.Token).ConfigureAwait(false))
            {
                parts.State.OnFrames(from, requestStream.Current.Frames.Select(static frame => frame.Memory));
                received += (ulong)requestStream.Current.Frames.Count;

                // The first frames of a stream and an empty message always get a credit, so that a caller can test the connection.
                if (received > CreditEveryFrames && received < nextCreditAt && requestStream.Current.Frames.Count > 0) continue;
                nextCreditAt = received + CreditEveryFrames;
                await responseStream.WriteAsync(new PeerCredit { Taken = received }, cancellation.Token).ConfigureAwait(false);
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
        var response = await parts.Membership.OnPushPullAsync(request.Body.Memory)
            .WaitAsync(context.CancellationToken).ConfigureAwait(false);
        return response is { } body
            ? new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) }
            : throw new RpcException(new Status(StatusCode.InvalidArgument, "Not a push-pull of this cluster."));
    }

    public override async Task<PeerBody> Ping(PeerBody request, ServerCallContext context)
    {
        SenderOf(context);
        CheckRecipient(context);
        var response = await parts.Membership.OnStreamPingAsync(request.Body.Memory)
            .WaitAsync(context.CancellationToken).ConfigureAwait(false);
        return response is { } body
            ? new PeerBody { Body = UnsafeByteOperations.UnsafeWrap(body) }
            : throw new RpcException(new Status(StatusCode.InvalidArgument, "Not a ping of this cluster for this node."));
    }

    private void CheckRecipient(ServerCallContext context)
    {
        if (context.RequestHeaders.GetValue(PeerStreams.RecipientHeader) is { } recipients
            && !recipients.Split(' ').Contains(parts.Self.ToString()))
            throw new RpcException(new Status(StatusCode.NotFound, "Another node has this address."));
    }

    private NodeId SenderOf(ServerCallContext context)
    {
        var cluster = context.RequestHeaders.GetValue(PeerStreams.ClusterHeader);
        var isSameCluster = ulong.TryParse(cluster, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            && id == parts.ClusterId;
        if (isSameCluster && NodeId.TryParse(context.RequestHeaders.GetValue(PeerStreams.NodeHeader), out var node)) return node;
        parts.Counters.Add("peer_calls_refused");
        throw new RpcException(new Status(StatusCode.PermissionDenied, PeerStreams.OtherClusterMessage));
    }
}
