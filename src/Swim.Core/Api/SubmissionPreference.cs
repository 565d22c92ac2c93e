using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// Decides whether generated keys should put new workflows into the buckets that this node plans. That saves forwarding every command, but
/// the node then stores all that it submits. So the preference ends while the node stores well more than the average member.
/// </summary>
internal sealed class SubmissionPreference(TurnContext turn, CellStore store)
{
    /// <summary>The number of waiting tasks at which a planner counts as busy, and lets the others share its new workflows.</summary>
    public const int BacklogMax = 256;

    private const double ShareMax = 1.25;

    // Smaller amounts do no harm, and vary too much to be compared.
    private const long CellsIgnored = 10_000;
    private const int MemoryIgnoredDivisor = 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // The buckets of which this node is the first home owner on that map. The set is never changed, and is null if there is no preference.
    private (BucketMap? Map, BucketSet? Buckets) _own;
    private bool _storesTooMuch;
    private long _nextCheckTicks = long.MinValue;

    /// <summary>The preferred buckets, or null if keys should spread over all of them. Any thread may read the returned set.</summary>
    public BucketSet? PreferredBuckets => _storesTooMuch ? null : OwnBuckets;

    private BucketSet? OwnBuckets
    {
        get
        {
            if (!ReferenceEquals(_own.Map, turn.Placement.Map)) _own = (turn.Placement.Map, FindOwnBuckets(turn.Placement.Map));
            return _own.Buckets;
        }
    }

    public void OnTick()
    {
        if (turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(Period);
        _storesTooMuch = turn.Placement.Map.Replicas < turn.Placement.Map.Members.Length && OwnBuckets is { } own
            && (IsAboveAverage(own, static bucket => bucket.CellCount + (bucket.Archive?.Totals.Cells ?? 0), CellsIgnored)
                || IsAboveAverage(own, static bucket => bucket.MemoryBytes, turn.Settings.MemoryBytes / MemoryIgnoredDivisor));
    }

    // Weights and a central scheduler state how the operator wants the work to be distributed.
    private BucketSet? FindOwnBuckets(BucketMap map)
    {
        if (map.Members.Length < 2 || map.Centre is not null) return null;
        foreach (var member in map.Members)
        {
            if (member.Weight != map.Members[0].Weight) return null;
        }

        var own = new BucketSet();
        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            if (map.HomeOwners(bucket)[0] == turn.Self) own.Add(bucket);
        }

        return own.IsEmpty ? null : own;
    }

    // The node's other buckets are a sample of what the other members plan, so the average can be estimated without any message.
    private bool IsAboveAverage(BucketSet own, Func<Bucket, long> sizeOf, long ignored)
    {
        var (planned, replicated) = (0L, 0L);
        foreach (var bucket in store.WorkflowBuckets)
        {
            if (own.Contains(bucket.Number)) planned += sizeOf(bucket);
            else replicated += sizeOf(bucket);
        }

        var (members, replicas) = (turn.Placement.Map.Members.Length, turn.Placement.Map.Replicas);
        var plannedByOthers = (double)replicated * (members - 1) / Math.Max(1, replicas - 1);
        var average = (planned + plannedByOthers) * replicas / members;
        return planned > ignored && planned + replicated > ShareMax * average;
    }
}
