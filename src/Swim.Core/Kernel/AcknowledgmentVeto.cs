using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>
/// Decides when an ephemeral member (a node without a persistent disk) must delay acknowledging a job. Members renew their registrations in
/// a shared database table, and <c>silenceTimeout</c> is the time after which a registration expires. A member that is cut off from its
/// peers and from the table looks dead, and is removed with its data. So before it acknowledges a job of which it may have the only copy,
/// it must set a flag on its registration, which prevents the removal. The real node and the simulator share this logic.
/// </summary>
internal sealed class AcknowledgmentVeto(TimeSpan silenceTimeout)
{
    // When the flag was last needed, or null if it isn't needed now.
    private TimeSpan? _neededAt;
    private TimeSpan? _renewedAt;

    /// <summary>
    /// True if the member may already have been removed, so that a flag would come too late. After a long gap between renewals or a
    /// restart, only its peers know whether it is still a member.
    /// </summary>
    public bool MayBeRemoved { get; set; }

    /// <summary>
    /// How long a flag stays after it was last needed, or null to use <c>silenceTimeout</c>. It must exceed the 30 seconds after which
    /// missing copies are reported.
    /// </summary>
    public TimeSpan? HoldTime { get; init; }

    /// <summary>
    /// Returns true if a job has fewer copies than its client expects (<c>AckLevel.K</c> means two owners), or if this node can't reach
    /// most members.
    /// </summary>
    public static bool NeedsFlag(Command command, Submitted reply, MembersSnapshot members, NodeId self) =>
        (reply.Acked < AckLevel.K && command is not SubmitCommand { Ack: AckLevel.Hinted or AckLevel.Local })
        || !ReachesMajority(members, self);

    /// <summary>
    /// Returns true for the reply to a forwarded job that has too few copies. The owner that stored the job must flag its own registration
    /// before it replies, because a flag on the forwarding node wouldn't protect that job.
    /// </summary>
    public static bool NeedsFlag(PeerMessage message, ReplicaView replica) =>
        message is ForwardAnswer { Reply: Submitted { Acked: < AckLevel.K, Id: var id } }
        && replica.Find(id)?.Submission?.Ack is not (AckLevel.Hinted or AckLevel.Local);

    // Returns true if at least half of the other members are up. This node's own vote breaks the tie.
    public static bool ReachesMajority(MembersSnapshot members, NodeId self) =>
        members.Members.Values.Sum(member => member.Id == self || member.State == MemberState.Left ? 0 : member.IsLive ? 1 : -1) >= 0;

    public void RequestFlag(TimeSpan now) => _neededAt = now;

    /// <summary>
    /// Returns true if this renewal of the registration must write the flag. The flag stays until all work has been replicated for a while.
    /// </summary>
    public bool BeginRenewal(TimeSpan now, bool isFullyReplicated)
    {
        _renewedAt ??= now;
        if (!isFullyReplicated && _neededAt is not null) _neededAt = now;
        if (now - _neededAt >= (HoldTime ?? silenceTimeout)) _neededAt = null;
        return _neededAt is not null;
    }

    /// <summary>Records a successful renewal. Returns true if a flag that it wrote permits acknowledgments.</summary>
    public bool OnRenewed(TimeSpan now, bool reachesMajority)
    {
        MayBeRemoved = !reachesMajority && (MayBeRemoved || now - _renewedAt >= silenceTimeout);
        _renewedAt = now;
        return !MayBeRemoved;
    }
}
