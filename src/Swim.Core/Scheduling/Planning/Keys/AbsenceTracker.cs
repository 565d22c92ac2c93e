using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks since when this node has been in a minority, and since when other members have been absent while it wasn't. Time in a minority
/// doesn't count as their absence, because they may have been working together on the other side.
/// </summary>
internal sealed class AbsenceTracker(TurnContext turn, CellStore store)
{
    // A workflow's timestamp may come from a clock that is ahead of this node's.
    private const long ClockMarginMs = 5_000;

    private readonly Dictionary<NodeId, long> _absentSinceMs = [];
    private PlacementView? _placement;
    private HlcTimestamp? _minoritySince;

    /// <summary>The number of times that this node has been in a minority, and has left it.</summary>
    public ulong EndedMinorities { get; private set; }

    /// <summary>Notes what has changed since the last call. A node can enter or leave a minority without a new placement.</summary>
    public void Update()
    {
        var isInMinority = turn.IsInMinorityOrDemoted;
        if (isInMinority == _minoritySince.HasValue && ReferenceEquals(_placement, turn.Placement)) return;
        _placement = turn.Placement;
        if (!isInMinority && _minoritySince.HasValue) EndedMinorities++;
        _minoritySince = isInMinority ? _minoritySince ?? store.Clock.Last : null;
        var absent = isInMinority ? [] : turn.Placement.OtherHolders.Where(member => !turn.Placement.CanWrite(member)).ToHashSet();
        foreach (var member in _absentSinceMs.Keys.Except(absent).ToList()) _absentSinceMs.Remove(member);
        foreach (var member in absent) _absentSinceMs.TryAdd(member, turn.Now.WallMs);
    }

    /// <summary>Returns true if the member has shut down gracefully, and has therefore passed on what it had decided.</summary>
    public bool HasStopped(NodeId member) => turn.Placement.WasStopped(member, turn.Placement.EpochOf(member));

    /// <summary>Returns true if the member has been absent since before the workflow was submitted, and so can't know it.</summary>
    public bool HasMissed(NodeId member, WorkflowCells workflow) =>
        _absentSinceMs.TryGetValue(member, out var sinceMs) && sinceMs + ClockMarginMs <= workflow.Created.PhysicalMs;

    /// <summary>Returns true if this node is in a minority, and has accepted the workflow since it found that.</summary>
    public bool WasAcceptedInMinority(WorkflowCells cells) =>
        cells.Find(CellKind.Definition, default) is { } definition && definition.Node == turn.Self && definition.Timestamp > _minoritySince;
}
