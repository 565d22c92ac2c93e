using System.Globalization;
using Grpc.Core;
using Grpc.Net.Client;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Node.Observability;
using Swim.V1;

namespace Swim.Node.Transport;

/// <summary>
/// Sends the state core's messages to other nodes, through one <c>PeerStream</c> for each peer and lane. Only the state loop uses this
/// class, except to dispose of it. <paramref name="onClosed"/> is called, on any thread, with the ID of a peer whose stream has closed.
/// </summary>
internal sealed class PeerStreams(
    PeerChannels channels, Func<MembersSnapshot> members, Metadata identity, Counters counters, PeerMetrics metrics,
    Action<NodeId> onClosed) : IAsyncDisposable
{
    /// <summary>The header that holds the sender's node ID.</summary>
    public const string NodeHeader = "swim-node-id";

    /// <summary>The header that holds the sender's cluster ID.</summary>
    public const string ClusterHeader = "swim-cluster-id";

    /// <summary>The message with which a node rejects a call from another cluster. It is the same in every release.</summary>
    public const string OtherClusterMessage = "Only nodes of this cluster may call.";

    /// <summary>The header that holds the intended recipient's node ID.</summary>
    public const string RecipientHeader = "swim-recipient-id";

    private readonly Dictionary<(NodeId Peer, string Address, PeerLane Lane), PeerStream> _streams = [];
    private readonly HashSet<PeerStream> _unflushed = [];
    private (PeerMessage? Message, byte[] Frame) _lastPush;

    /// <inheritdoc cref="PeerStream.QueueBytesMax"/>
    public long QueueBytesMax { get; init; } = PeerStream.DefaultQueueBytes;

    /// <inheritdoc cref="PeerStream.OnError"/>
    public Action<Exception> OnError { get; init; } = static _ => { };

    /// <summary>Creates the headers that every call between nodes carries.</summary>
    public static Metadata IdentityOf(NodeId self, ulong clusterId) => new()
    {
        { NodeHeader, self.ToString() },
        { ClusterHeader, clusterId.ToString("x16", CultureInfo.InvariantCulture) },
    };

    /// <summary>Queues a message until the next <see cref="Flush"/>. A message to an unknown node is dropped.</summary>
    public void Send(NodeId to, PeerMessage message)
    {
        if (!members().Members.TryGetValue(to, out var member))
        {
            counters.Add("peer_frames_to_strangers");
            return;
        }

        var frame = Encode(message);
        if (frame.Length > PeerCodec.FrameBytesMax)
        {
            counters.Add("peer_frames_too_large");
            return;
        }

        var address = member.Meta.GrpcAddress;
        if (!_streams.TryGetValue((to, address, message.Lane), out var stream))
            _streams[(to, address, message.Lane)] = stream = Open(to, address);
        metrics.FrameSent(message, frame.Length);
        stream.Add(frame);
        _unflushed.Add(stream);
    }

    /// <summary>Sends the queued messages, as one batch for each peer and lane.</summary>
    public void Flush()
    {
        foreach (var stream in _unflushed) stream.Flush();
        _unflushed.Clear();
    }

    /// <summary>Closes the streams and channels to members that left, and to addresses that no member has any more.</summary>
    public void RetainMembers(MembersSnapshot known)
    {
        foreach (var key in _streams.Keys.ToList())
        {
            var isCurrent = known.Members.TryGetValue(key.Peer, out var member) && member.State != Swim.Core.Membership.MemberState.Left
                && member.Meta.GrpcAddress == key.Address;
            if (!isCurrent && _streams.Remove(key, out var stream)) _ = stream.DisposeAsync().AsTask();
        }

        var current = known.Members.Values.Where(static member => member.State != Swim.Core.Membership.MemberState.Left);
        channels.RetainOnly(current.Select(static member => member.Meta.GrpcAddress).ToHashSet(StringComparer.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var stream in _streams.Values) await stream.DisposeAsync().ConfigureAwait(false);
    }

    private PeerStream Open(NodeId to, string address)
    {
        GrpcChannel? used = null;
        Metadata headers = [.. identity, new(RecipientHeader, to.ToString())];
        return new PeerStream(() => new Peer.PeerClient(used = channels.To(address)), headers, counters, () => onClosed(to))
        {
            Replaced = () => channels.Replaced,
            QueueBytesMax = QueueBytesMax,
            OnError = OnError,
            // DNS returned an outdated address, which now belongs to another node, so resolve the name again. That is skipped for a dead
            // member, whose name may really belong to its replacement.
            OnWrongNode = () =>
            {
                if (members().Members.GetValueOrDefault(to) is { IsLive: true }) channels.Drop(address, used!);
            },
        };
    }

    // Caches the last encoded push of replicated changes, because the same message goes to several owners in a row.
    private byte[] Encode(PeerMessage message)
    {
        if (ReferenceEquals(_lastPush.Message, message)) return _lastPush.Frame;
        var frame = PeerCodec.Encode(message);
        _lastPush = message is PushCells ? (message, frame) : default;
        return frame;
    }
}
