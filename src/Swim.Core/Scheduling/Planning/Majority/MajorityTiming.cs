using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// The timing rules for the leases of attempts with <c>consistency: majority</c>. A voter counts a full lease from the arrival of the
/// request, on its monotonic clock. The executor counts from the planner's timestamp, which is earlier than every vote, and subtracts the
/// allowed clock skew. So the attempt has stopped before any voter of the majority can grant the lease to another. See Leases (Gray,
/// Cheriton 1989), section 5 on clocks.
/// </summary>
internal static class MajorityTiming
{
    /// <summary>The maximum difference between two clocks in a cluster. It is 500 ms, the same bound that timestamps must obey.</summary>
    public const long SkewMs = HybridLogicalClock.AcceptAheadMs;

    /// <summary>The time that an executor may take to stop an attempt.</summary>
    public const long StopMs = 100;

    /// <summary>The largest remaining time that a vote may report, which is one hour.</summary>
    public const long RemainingMsMax = 3_600_000;

    /// <summary>How long the planner waits for the votes on a new claim.</summary>
    public static readonly TimeSpan VoteTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The longest delay before a rejected claim is requested again.</summary>
    public static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(1);

    /// <summary>A lease is renewed only if its executor has sent a heartbeat within this time, which is three heartbeat periods.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns the wall-clock time at which an executor must stop an attempt, given the timestamp of the last round that was won.
    /// </summary>
    public static long ExecutorDeadlineMs(ulong round, TimeSpan lease) =>
        new HlcTimestamp(round).PhysicalMs + (long)lease.TotalMilliseconds - StopMs - SkewMs;
}
