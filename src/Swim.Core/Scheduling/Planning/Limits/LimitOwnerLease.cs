using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Determines when this node may start to grant the permits of a limit that it owns. A previous owner's permits stay valid for one lease,
/// so this node waits that long after it gains a limit, starts, or recovers from a stall. Meanwhile, the planners' renewals tell it who
/// holds permits. The wait ends early if <c>LimitHandover</c> obtains the counts of all members, and none has crashed within a lease.
/// </summary>
internal sealed class LimitOwnerLease(TurnContext turn)
{
    // No other node takes over from a node that is silent for less than this.
    private static readonly TimeSpan StallThreshold = TimeSpan.FromSeconds(2);

    // The recent views of the cluster, each with the time at which the permits granted under it are known or have expired. Null stands for
    // the time before a start or during a stall, when any node may have owned any limit. `NextView` is the view that replaced it.
    private readonly List<(PlacementView? Placement, ulong NextView, long UntilTicks)> _previousPlacements = [];
    private readonly Dictionary<NodeId, ulong> _farewellEpochs = [];
    private PlacementView? _placement;

    // The time of the last update. A long gap since then means that this node has stalled.
    private long _lastTicks;
    private bool _wasInMinority;

    // True if every other member has been shut down gracefully ever since this node started.
    private bool _hasBeenAlone = true;
    private long _startupUntilTicks = long.MinValue;

    /// <summary>The time until which this node may lack some planners' requests, because it has just started or stalled.</summary>
    public long RecoveryUntilTicks { get; private set; } = long.MinValue;

    /// <summary>A number that increases whenever the owners of limits may have changed.</summary>
    public ulong View { get; private set; }

    /// <summary>True once this node has sent its farewell. It then acts as the owner of no limit.</summary>
    public bool IsRetired { get; set; }

    public CrashTracker CrashTracker { get; } = new(turn);

    /// <summary>How much longer a crash from before this node's start may matter. An older node's report can rule that out.</summary>
    public TimeSpan StartupWait => _startupUntilTicks > turn.Now.Ticks ? -turn.Now.Since(_startupUntilTicks) : TimeSpan.Zero;

    /// <summary>
    /// Records the current time and members. Call it in every turn. Returns true if the owners of limits may have changed.
    /// </summary>
    public bool Update()
    {
        var (now, previous) = (turn.Now, _placement);
        var wasStalled = previous is null || now.Since(_lastTicks) >= StallThreshold;

        // The majority has chosen other owners meanwhile, whose permits this node doesn't know.
        wasStalled |= _wasInMinority != turn.IsInMinority;
        _wasInMinority = turn.IsInMinority;
        (_placement, _lastTicks) = (turn.Placement, now.Ticks);
        while (_previousPlacements is [var oldest, ..] && oldest.UntilTicks <= now.Ticks) _previousPlacements.RemoveAt(0);
        if (!wasStalled && ReferenceEquals(previous, _placement)) return false;
        OnViewChanged(previous, wasStalled);
        return true;
    }

    /// <summary>Returns the time from which this node may grant the limit's permits, or null if another node owns the limit.</summary>
    public long? GrantsFrom(LimitKey key)
    {
        if (IsRetired || key.OwnerIn(turn.Placement) != turn.Self) return null;
        if (turn.IsInMinority) return long.MaxValue;

        // A node that is alone has no previous owner to wait for.
        if (_hasBeenAlone || !turn.Placement.OtherHolders.Any()) return long.MinValue;
        return _previousPlacements.Where(entry => entry.Placement is null || key.OwnerIn(entry.Placement) != turn.Self)
            .Select(static entry => entry.UntilTicks).Append(long.MinValue).Max();
    }

    /// <summary>Returns the epoch of the node's latest process whose farewell has arrived, or null.</summary>
    public ulong? FarewellEpochOf(NodeId node) => _farewellEpochs.TryGetValue(node, out var epoch) ? epoch : null;

    public void OnFarewell(NodeId node, LimitFarewell farewell)
    {
        _farewellEpochs[node] = farewell.Epoch;
        CrashTracker.OnFarewell(node, farewell);
    }

    /// <summary>Adds what another node knows about recent crashes.</summary>
    public void Learn(LimitCounts counts)
    {
        CrashTracker.Learn(counts);
        _startupUntilTicks = Math.Min(_startupUntilTicks, turn.Now.After(counts.StartupWait));
    }

    /// <summary>
    /// Records that every member that is up has replied to a request from this view or a later one. Of the limits that this node has owned
    /// ever since, only the permits of a crashed node can then still be unknown.
    /// </summary>
    public void OnCountsComplete(ulong view)
    {
        var knownTicks = Math.Max(CrashTracker.UntilTicks, _startupUntilTicks);
        for (var at = 0; at < _previousPlacements.Count; at++)
        {
            var entry = _previousPlacements[at];
            if (entry.NextView <= view) _previousPlacements[at] = entry with { UntilTicks = Math.Min(entry.UntilTicks, knownTicks) };
        }
    }

    private void OnViewChanged(PlacementView? previous, bool wasStalled)
    {
        var leaseEndTicks = turn.Now.After(turn.Settings.Lease);
        View++;
        _hasBeenAlone &= turn.Placement.OtherHolders.All(peer => turn.Placement.WasStopped(peer, turn.Placement.EpochOf(peer)));
        _previousPlacements.Add((wasStalled ? null : previous, View, leaseEndTicks));
        if (wasStalled) RecoveryUntilTicks = leaseEndTicks;
        if (previous is null && turn.Placement.OtherHolders.Any()) _startupUntilTicks = leaseEndTicks;
        CrashTracker.RemoveExpired();
        foreach (var (peer, epoch) in previous?.LivePeers.Select(peer => (peer, previous.EpochOf(peer))) ?? [])
        {
            if (HasCrashed(peer, epoch)) CrashTracker.OnCrash(peer, epoch);
        }

        foreach (var node in _farewellEpochs.Keys.Where(node => turn.Placement.Find(node) is null)) _farewellEpochs.Remove(node);
    }

    private bool HasCrashed(NodeId peer, ulong epoch) =>
        (turn.Placement.IsDown(peer) || turn.Placement.EpochOf(peer) != epoch) && FarewellEpochOf(peer) != epoch;
}
