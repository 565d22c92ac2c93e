using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Specifies the route by which a member answered a probe.</summary>
internal enum ReachWay : byte
{
    /// <summary>Directly, over UDP.</summary>
    Udp,

    /// <summary>Over UDP, through another member that probed on this node's behalf.</summary>
    Helper,

    /// <summary>Over gRPC.</summary>
    Stream,
}

/// <summary>Describes how a member last answered a probe. It helps to diagnose blocked UDP traffic.</summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Way">The route of the last answer.</param>
/// <param name="Missed">The number of consecutive answered probes that got no direct answer over UDP.</param>
/// <param name="HeardTicks">The monotonic time of the last answer.</param>
internal sealed record PeerReach(NodeId Id, ReachWay Way, int Missed, long HeardTicks);

/// <summary>
/// Tells the host to ping the member at <paramref name="Address"/> over gRPC, and to pass the response to
/// <see cref="MembershipCore.OnStreamPong"/>. If the connection is refused, the host must call
/// <see cref="MembershipCore.OnStreamRefused"/>. Other failures needn't be reported, and a call that takes longer than a protocol period
/// may be abandoned, because the probe has its own timer.
/// </summary>
/// <param name="Address">The host name and gRPC port that the member has announced.</param>
/// <param name="Seq">The sequence number of the ping.</param>
/// <param name="Body">The request.</param>
internal sealed record SendStreamPing(string Address, ulong Seq, ReadOnlyMemory<byte> Body) : Output;

/// <summary>
/// Reports that a ping over gRPC was answered after the direct UDP ping wasn't. It is meant for metrics and not for the log.
/// </summary>
internal sealed record StreamPingAnswered(NodeId Id) : Notice;

/// <summary>
/// Reports that a member has answered several probes in a row, but never directly over UDP. UDP is then blocked between it and this node,
/// possibly in only one direction.
/// </summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Way">The route of the last answer.</param>
internal sealed record UdpBroken(NodeId Id, string Name, ReachWay Way) : Notice;

/// <summary>Reports that a member for which <see cref="UdpBroken"/> was reported has answered over UDP again.</summary>
internal sealed record UdpWorks(NodeId Id, string Name) : Notice;
