using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <summary>Tells the host to send one UDP packet. The packet may be lost, duplicated or delayed.</summary>
/// <param name="Host">The host name or address that the member has announced.</param>
/// <param name="UdpPort">The member's UDP port.</param>
/// <param name="Packet">The packet, of at most 1,400 bytes.</param>
internal sealed record SendDatagram(string Host, int UdpPort, ReadOnlyMemory<byte> Packet) : Output;

/// <summary>
/// Tells the host to start a push-pull (an exchange of member lists over gRPC) with <paramref name="Address"/>. The host must pass the
/// response to <see cref="MembershipCore.OnPushPullReply"/>, or a failure to <see cref="MembershipCore.OnPushPullFailed"/>, with the same
/// address.
/// </summary>
/// <param name="Address">
/// The host name and gRPC port of a member or seed. The name is resolved for each call, and all of its addresses may be tried.
/// </param>
/// <param name="Body">The request.</param>
internal sealed record SendPushPull(string Address, ReadOnlyMemory<byte> Body) : Output;

/// <summary>Tells the host to respond to the push-pull request or gRPC ping with this <paramref name="RequestId"/>.</summary>
internal sealed record AnswerPushPull(long RequestId, ReadOnlyMemory<byte> Body) : Output;

/// <summary>
/// Tells the host to fail the push-pull request or gRPC ping with this <paramref name="RequestId"/>. The request was dropped without
/// changing anything.
/// </summary>
internal sealed record RefusePushPull(long RequestId, RejectReason Reason) : Output;

/// <summary>Delivers a new snapshot after the member table has changed. Each input produces at most one.</summary>
internal sealed record MembersChanged(MembersSnapshot Snapshot) : Output;

/// <summary>
/// Tells the host to save all known members, including dead members, so that the node finds them after a restart even without seeds.
/// <see cref="KnownMembers"/> encodes the snapshot.
/// </summary>
internal sealed record PersistKnown(MembersSnapshot Snapshot) : Output;

/// <summary>
/// Tells the host to save this value as the node's epoch (its startup counter), because the peers knew a higher epoch than the data
/// directory had, or believed that the node had left.
/// </summary>
internal sealed record PersistEpoch(ulong Epoch) : Output;

/// <summary>
/// Tells the host that other members consider this node to have left or been removed, although it never announced that. None of its state
/// may be used anymore. The host must quarantine that state and restart the node as a new member with the same ID. The output is repeated
/// until that has happened.
/// </summary>
/// <param name="Epoch">The last epoch that the removal covers.</param>
internal sealed record DeclaredLeft(ulong Epoch) : Output;

/// <summary>
/// Tells the host that the node may serve requests. That is the case if it has no member to wait for, was a member before, or has received
/// a response and knows enough members. It is issued once for each start.
/// </summary>
internal sealed record Ready : Output;

/// <summary>Reports that a member was seen for the first time, or has restarted with a new epoch.</summary>
internal sealed record MemberJoined(NodeId Id, string Name, ulong Epoch) : Notice;

/// <summary>Reports that a member is suspected, because it didn't respond to this node or to another node.</summary>
internal sealed record MemberSuspected(NodeId Id, string Name, ulong Incarnation) : Notice;

/// <summary>Reports that a member was declared dead.</summary>
internal sealed record MemberDied(NodeId Id, string Name, ulong Incarnation) : Notice;

/// <summary>
/// Reports that a member that was considered suspect or dead (<paramref name="Was"/>) has shown that it is up, by raising its incarnation,
/// which is the version of its record.
/// </summary>
internal sealed record MemberRefuted(NodeId Id, string Name, ulong Incarnation, MemberState Was) : Notice;

/// <summary>
/// Reports that a probe of a live member was answered, directly or through a helper, <paramref name="Took"/> after its first ping. It
/// occurs in every period, so it is meant for metrics and not for the log.
/// </summary>
internal sealed record ProbeAnswered(NodeId Id, TimeSpan Took) : Notice;

/// <summary>
/// Reports that a member answered a UDP ping directly and in time, after <paramref name="Took"/>. It occurs in every period, so it is meant
/// for metrics and not for the log.
/// </summary>
internal sealed record RoundTripMeasured(NodeId Id, TimeSpan Took) : Notice;

/// <summary>Reports that a member has left permanently.</summary>
internal sealed record MemberLeft(NodeId Id, string Name) : Notice;

/// <summary>Reports that an operator has removed a member. The member no longer counts, and isn't shown.</summary>
internal sealed record MemberForgotten(NodeId Id, string Name, ulong Epoch) : Notice;

/// <summary>
/// Reports that another node considered this node to be in the state <paramref name="Told"/>, and that this node raised its incarnation to
/// refute that.
/// </summary>
internal sealed record AccusationRefuted(MemberState Told, ulong Incarnation) : Notice;

/// <summary>
/// Reports that this node continues with a new epoch, because its peers knew a higher epoch or believed that it had left.
/// </summary>
internal sealed record EpochAdopted(ulong Epoch) : Notice;

/// <summary>
/// Reports that two processes use the same node ID, as happens after a data directory is copied. One of them must be stopped and given an
/// empty directory.
/// </summary>
internal sealed record IdentityConflict(NodeId Id, string Address, string OtherAddress) : Notice;

/// <summary>Reports that the membership loop stalled for <paramref name="By"/>. The suspicions that were running start over.</summary>
internal sealed record LoopWasLate(TimeSpan By) : Notice;

/// <summary>
/// Reports that the wall clock jumped by <paramref name="By"/> relative to the monotonic clock. The suspicions that were running start
/// over.
/// </summary>
internal sealed record ClocksJumped(TimeSpan By) : Notice;

/// <summary>
/// Reports that this node has received nothing from any member for <paramref name="For"/>. It assumes that it is isolated, and suspects no
/// member for a while.
/// </summary>
internal sealed record HearsNobody(TimeSpan For) : Notice;

/// <summary>
/// Reports that this node postpones suspecting a member or declaring it dead, because the fault may be local. It checks again first.
/// </summary>
internal sealed record VoteWithheld(NodeId Id, string Name, DoubtReason Reason) : Notice;

/// <summary>
/// Reports a node that supports none of this node's protocol versions. If that node is a member, other members monitor it. If it is a seed,
/// this node can't join through it.
/// </summary>
/// <param name="Address">The other node's gRPC address.</param>
/// <param name="Own">The versions that this node supports.</param>
/// <param name="Theirs">The versions that the other node supports.</param>
internal sealed record NoCommonVersion(string Address, PacketVersions Own, PacketVersions Theirs) : Notice;

/// <summary>Reports that an input was dropped. For each reason, it is issued for the 1st, 2nd, 4th, 8th occurrence and so on.</summary>
internal sealed record InputRejected(RejectReason Reason, long Count) : Notice;
