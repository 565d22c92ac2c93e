using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Finds the concerns that <see cref="ConcernFinder"/> would find for a dormant run if the run were in memory. It has a snapshot of the
/// cluster, so one other thread can use it.
/// </summary>
internal sealed class DormantConcernFinder(TurnContext turn, SlotOfferTable offers, JournalAgreement agreement)
{
    private readonly PlacementView _placement = turn.Placement;
    private readonly PoolDirectory _workers = offers.Directory;
    private readonly Dictionary<TaskNeed, bool> _isServedByNeed = [];

    public long NowMs { get; } = turn.Now.WallMs;

    /// <summary>The buckets in which too few owners are up for a workflow method to continue.</summary>
    public BucketSet WithoutQuorum { get; } = agreement.BucketsWithoutQuorum();

    /// <summary>Returns the time at which the activity or the concerns of a run next change, unless the cluster changes.</summary>
    public static long NextChangeMs(long wakeMs, long nowMs) => wakeMs > nowMs ? wakeMs
        : wakeMs + ConcernFinder.StuckAfterMs > nowMs ? wakeMs + ConcernFinder.StuckAfterMs
        : long.MaxValue;

    /// <summary>Returns true if both instances give the same results for the same time.</summary>
    public bool SeesSameClusterAs(DormantConcernFinder other) =>
        _placement == other._placement && _workers == other._workers && WithoutQuorum.Bytes.SequenceEqual(other.WithoutQuorum.Bytes);

    /// <summary>Returns the concerns of a run, and passes its ready or retrying tasks to <paramref name="onWaiting"/>.</summary>
    public Concerns Of(WaitKind kind, long wakeMs, bool hasQuorum, out StuckReason stuck, Action<WaitingTasks>? onWaiting = null)
    {
        var concerns = kind.Concerns;
        IReadOnlyList<(TaskNeed Need, int Count)> tasks = kind switch
        {
            { IsHeld: true } => [],
            { Retrying.Count: 0, Need: { } next } when wakeMs <= NowMs => [(next, 1)],
            _ => kind.Retrying,
        };
        for (var at = 0; at < tasks.Count; at++)
        {
            var isServed = IsServed(tasks[at].Need);
            if (!isServed) concerns |= Concerns.Unserved;
            onWaiting?.Invoke(new WaitingTasks(tasks[at].Need, tasks[at].Count, isServed, wakeMs));
        }

        stuck = concerns.HasFlag(Concerns.Unserved) ? StuckReason.None
            : kind.IsMethod && !hasQuorum ? StuckReason.NoQuorum
            : kind is { KeepsFailing: true, IsHeld: false } ? StuckReason.KeepsFailing
            : tasks.Count > 0 && NowMs - wakeMs >= ConcernFinder.StuckAfterMs ? StuckReason.NoProgress
            : StuckReason.None;
        return stuck == StuckReason.None ? concerns : concerns | Concerns.Stuck;
    }

    public Concerns Of(WaitKind kind, long wakeMs, int bucket, Action<WaitingTasks>? onWaiting = null) =>
        Of(kind, wakeMs, !WithoutQuorum.Contains(bucket), out _, onWaiting);

    private bool IsServed(TaskNeed need) => _isServedByNeed.TryGetValue(need, out var isServed)
        ? isServed
        : _isServedByNeed[need] = ConcernFinder.IsServed(need, _placement, _workers);
}
