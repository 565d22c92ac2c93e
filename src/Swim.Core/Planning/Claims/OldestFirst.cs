using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Planning.Queue;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Runs;

namespace Swim.Core.Planning.Claims;

/// <summary>
/// Lets one workflow at a time go on while an owner's memory is full: the oldest that has a task to start. It ends, is sealed, and so makes
/// room for the others. Design: docs/internals/state.md.
/// </summary>
internal sealed class OldestFirst(ReplicaCall call, CellStore store, MemoryRoom memory, ClaimBook claims, Deadlines retries)
{
    // More than one, since some may have no slot or worker. Whoever is not woken comes back by its own time.
    private const int WokenAtOnce = 8;

    // A job that wakes can itself fill the memory, be held back, rest, and so make room again. So after this many rounds
    // without a start, the line is woken only now and then.
    private const int RepeatsMax = 8;

    // A workflow that has had no attempt for so long waits for something else, and must not hold up the others.
    private static readonly TimeSpan IdleTime = TimeSpan.FromMilliseconds(250);

    // Within this time the owners have found that the last one can be sealed, and say so.
    private static readonly TimeSpan SealingTime = TimeSpan.FromSeconds(3);

    private readonly SortedSet<(HlcTimestamp Created, WorkflowId Workflow, int Task)> _line = [];
    private WorkflowId? _leader;
    private long _activeTicks;
    private ((HlcTimestamp, WorkflowId, int) Place, long Ticks) _lastWoken;
    private int _repeats;

    /// <summary>True where the tasks of that workflow have to wait for memory.</summary>
    public bool HoldsBack(WorkflowCells cells) => memory.IsFull(cells.Bucket) && !MayGoOn(cells);

    /// <summary>The task was held back. It is looked at when it is the oldest, or when there is room.</summary>
    public void Await(WorkflowCells cells, int task) => _line.Add((CreatedOf(cells), cells.Id, task));

    /// <summary>A task of the workflow starts.</summary>
    public void OnStart(WorkflowCells cells)
    {
        _repeats = 0;
        if (!memory.IsFull(cells.Bucket) || HoldsBack(cells)) return;
        (_leader, _activeTicks) = (cells.RootId, call.Now.Ticks);
        memory.Overdraft.Add(cells);
    }

    /// <summary>Wakes the oldest tasks that may go on.</summary>
    public void Wake()
    {
        if (_line.Count == 0) return;
        if (_leader is { } leader && claims.Workflows.Any(id => store.Find(id)?.RootId == leader)) _activeTicks = call.Now.Ticks;
        for (var woken = 0; woken < WokenAtOnce && _line.Count > 0; woken++)
        {
            var first = _line.Min;
            if (store.Find(first.Workflow) is { } cells && HoldsBack(cells)) return;
            if (woken == 0 && !TryBeginRound(first)) return;
            _line.Remove(first);
            retries.Add(new TaskRef(first.Workflow, first.Task), TimeSpan.Zero);
        }
    }

    private bool TryBeginRound((HlcTimestamp, WorkflowId, int) first)
    {
        var isRepeat = first.CompareTo(_lastWoken.Place) <= 0;
        if (isRepeat && _repeats == RepeatsMax && call.Now.Since(_lastWoken.Ticks) < IdleTime) return false;
        if (isRepeat) _repeats = Math.Min(_repeats + 1, RepeatsMax);
        _lastWoken = (first, call.Now.Ticks);
        return true;
    }

    private static HlcTimestamp CreatedOf(WorkflowCells cells) => (cells.Root ?? cells).Created;

    private static bool HasBegun(WorkflowCells cells) => cells.Lineage is not null || cells.OfKind(CellKind.Status).Any();

    private bool MayGoOn(WorkflowCells cells)
    {
        if (!memory.CanEmptyItself(cells.Bucket)) return false;
        if (IsLeaderActive()) return _leader == cells.RootId;
        if (_line.Count > 0 && _line.Min.Created < CreatedOf(cells) && IsFirstInLineFree()) return false;
        return MayLead(cells);
    }

    private bool IsLeaderActive() =>
        _leader is { } leader && call.Now.Since(_activeTicks) < IdleTime && store.Find(leader) is { IsOpen: true };

    private bool IsFirstInLineFree() =>
        store.Find(_line.Min.Workflow) is { } first && memory.CanEmptyItself(first.Bucket) && MayLead(first);

    // What the last ones have added has to leave first. If they wait instead, it may be for another one, which then goes on.
    private bool MayLead(WorkflowCells cells) => _leader == cells.RootId || memory.Overdraft.Bytes < store.Commons.Shares.OfOverdraft
        || (call.Now.Since(_activeTicks) >= SealingTime && !memory.IsBeingEmptied(cells.Bucket)
            && (HasBegun(cells) || memory.WhyNotGrow(cells.Bucket, 0) is null));
}
