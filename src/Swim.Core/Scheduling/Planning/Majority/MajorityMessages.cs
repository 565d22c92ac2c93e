using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// A planner's request to one voter for the leases of attempts with <c>consistency: majority</c>. It covers new claims, or renews those of
/// running attempts. The voter replies with <see cref="MajorityVotes"/> for the same round.
/// </summary>
/// <param name="Round">
/// A timestamp that the planner takes before it sends the request. The executor counts its lease from this time.
/// </param>
/// <param name="Leases">The requested leases, at most <see cref="LeasesMax"/>.</param>
internal sealed record MajorityAsk(ulong Round, IReadOnlyList<AskedLease> Leases) : PeerMessage
{
    /// <summary>The maximum number of leases in one message.</summary>
    public const int LeasesMax = 512;
}

/// <summary>One lease that is requested in a <see cref="MajorityAsk"/>.</summary>
/// <param name="Attempt">The attempt that needs the lease. Its token identifies the claim.</param>
/// <param name="Ended">The tokens of the task's earlier claims that the planner knows no executor is running or will ever run.</param>
/// <param name="Voters">The workflow's voters in ascending order, as stored in its definition.</param>
/// <param name="Counting">A hash of the voters that the planner counts (see <see cref="MajorityVoter.CountingOf"/>).</param>
internal sealed record AskedLease(AttemptId Attempt, IReadOnlyList<ulong> Ended, IReadOnlyList<NodeId> Voters, ulong Counting)
{
    /// <summary>The maximum number of tokens in <see cref="Ended"/>.</summary>
    public const int EndedMax = 8;
}

/// <summary>A voter's reply to a <see cref="MajorityAsk"/>.</summary>
internal sealed record MajorityVotes(ulong Round, IReadOnlyList<LeaseVote> Votes) : PeerMessage;

/// <summary>A voter's decision on one lease.</summary>
/// <param name="Attempt">The attempt for which the lease was requested.</param>
/// <param name="Verdict">Whether the lease was granted, or the reason why it wasn't.</param>
/// <param name="Holder">The token that holds the lease if the verdict is <see cref="VoteVerdict.Held"/>, and otherwise 0.</param>
/// <param name="RemainingMs">How many more milliseconds the reason for a rejection applies, or 0 if that is unknown.</param>
internal readonly record struct LeaseVote(AttemptId Attempt, VoteVerdict Verdict, ulong Holder, long RemainingMs);

/// <summary>A voter's decision on a request for a lease. Every value except <c>Granted</c> is a rejection.</summary>
internal enum VoteVerdict : byte
{
    /// <summary>The lease is granted. For one lease period from now, the voter rejects other claims on the task.</summary>
    Granted = 1,

    /// <summary>Another claim on the task holds the lease.</summary>
    Held = 2,

    /// <summary>
    /// The voter started less than one lease ago, and the workflow is older, so the voter may have voted on it before the restart.
    /// </summary>
    Restarted = 3,

    /// <summary>The node isn't one of the request's voters, or it disagrees about which voters count.</summary>
    OtherVoters = 4,

    /// <summary>One of the voters left or came back less than one lease ago.</summary>
    Settling = 5,

    /// <summary>The voter knows of a later attempt, or knows that the task has finished.</summary>
    Outdated = 6,

    /// <summary>The voter has reached its maximum number of leases.</summary>
    Full = 7,

    /// <summary>
    /// The request's timestamp, from which the executor counts its lease, is further ahead of the voter's clock than the allowed skew.
    /// </summary>
    Ahead = 8,
}

/// <summary>Tells an executor that the leases of some of its attempts have been renewed.</summary>
/// <param name="UntilUnixMs">
/// The new expiry time by the executor's wall clock. The allowance for clock skew has already been subtracted.
/// </param>
/// <param name="Attempts">The attempts whose leases were renewed.</param>
internal sealed record LeaseExtended(long UntilUnixMs, IReadOnlyList<AttemptId> Attempts) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    /// <inheritdoc/>
    public override bool IsForScheduler => true;
}
