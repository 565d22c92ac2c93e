using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks since when this node has been in a minority, and since when other members have been unable to write. In a minority, that is known
/// only of the members on this side, because the others may have been working together.
/// </summary>
internal sealed class AbsenceTracker(TurnContext turn, CellStore store)
{
    // A key is confirmed only after another owner has accepted the workflow, which it does at most `AcceptAheadMs` before the workflow's
    // timestamp, however wrong the clock that issued it. That owner's clock and this node's are each within `MaxOffsetMs` of the cluster's
    // time. The rest allows for errors in measuring those offsets.
    private const long ClockMarginMs = HybridLogicalClock.AcceptAheadMs + (2 * ClockMonitor.MaxOffsetMs) + 3_500;

    private readonly Dictionary<NodeId, Now> _absentSince = [];
    private PlacementView? _placement;
    private HlcTimestamp? _minoritySince;

    /// <summary>The number of times that this node has been in a minority, and has left it.</summary>
    public ulong EndedMinorities { get; private set; }

    /// <summary>Notes what has changed since the last call. A node can enter or leave a minority without a new placement.</summary>
    public void Update()
    {
        var isInMinority = turn.IsInMinorityOrDemoted;
        if (!isInMinority && _minoritySince is null && ReferenceEquals(_placement, turn.Placement)) return;
        _placement = turn.Placement;
        if (!isInMinority && _minoritySince.HasValue) EndedMinorities++;
        _minoritySince = isInMinority ? _minoritySince ?? store.Clock.Last : null;
        var absent = turn.Placement.OtherHolders.Where(member => !turn.Placement.CanWrite(member))
            .Where(member => !isInMinority || turn.Minority?.JoinedMsByPeer.ContainsKey(member) == true).ToHashSet();
        foreach (var member in _absentSince.Keys.Except(absent).ToList()) _absentSince.Remove(member);
        foreach (var member in absent) _absentSince.TryAdd(member, turn.Now);
    }

    /// <summary>Returns true if the member has been absent since before the workflow was submitted, and so hasn't chosen it.</summary>
    public bool HasMissed(NodeId member, WorkflowCells workflow) =>
        _absentSince.TryGetValue(member, out var since) && LatestWallMsOf(since) + ClockMarginMs <= workflow.Created.PhysicalMs;

    /// <summary>Returns true if this node is in a minority, and has accepted the workflow since it found that.</summary>
    public bool WasAcceptedInMinority(WorkflowCells cells) =>
        cells.Find(CellKind.Definition, default) is { } definition && definition.Node == turn.Self && definition.Timestamp > _minoritySince;

    // This node's clock may have been behind at that moment, and corrected since.
    private long LatestWallMsOf(Now past) => Math.Max(past.WallMs, turn.Now.WallMs - (long)turn.Now.Since(past.Ticks).TotalMilliseconds);
}
