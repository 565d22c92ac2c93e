using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks since when this node has been in a minority, and for how long other members have been absent while it wasn't. Time in a minority
/// doesn't count as their absence, because the members return one after another when a partition ends.
/// </summary>
internal sealed class AbsenceTracker(TurnContext turn, CellStore store)
{
    private readonly Dictionary<NodeId, long> _absentSinceTicks = [];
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
        foreach (var member in _absentSinceTicks.Keys.Except(absent).ToList()) _absentSinceTicks.Remove(member);
        foreach (var member in absent) _absentSinceTicks.TryAdd(member, turn.Now.Ticks);
    }

    /// <summary>Returns true if the member has shut down gracefully, or has been unable to answer for too long to wait for it.</summary>
    public bool IsLongAbsent(NodeId member) => _absentSinceTicks.TryGetValue(member, out var since)
        && (turn.Now.Since(since) >= turn.Settings.AnswerTimeout || turn.Placement.WasStopped(member, turn.Placement.EpochOf(member)));

    /// <summary>Returns true if this node is in a minority, and has accepted the workflow since it found that.</summary>
    public bool WasAcceptedInMinority(WorkflowCells cells) =>
        cells.Find(CellKind.Definition, default) is { } definition && definition.Node == turn.Self && definition.Timestamp > _minoritySince;
}
