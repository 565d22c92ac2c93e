using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// The runs of all workflows that are not sealed: the newest first for lists, and those that have something to plan. Follows the cells, so
/// that nobody has to go through all that is held. What is derived of a run that has ended is dropped soon after.
/// </summary>
internal sealed class RunTable
{
    // Whoever is told of an end asks within this time.
    private static readonly TimeSpan RestPeriod = TimeSpan.FromSeconds(1);

    // Deriving so few tasks again costs less than the collector's copying of their states.
    private const int FewTasksMax = 32;

    // Removed runs are purged from the lists once they hold this many bytes. The bound grows with the lists, which keeps the cost linear.
    private const long GoneBytesMin = 256 << 10;
    private const long GoneBytesPerEntry = 64;

    private readonly SortedSet<Placed> _placed = [];
    private readonly SortedSet<WorkflowId> _open = [];
    private readonly SortedSet<WorkflowId> _openMethods = [];
    private List<DerivedRun> _moved = [];
    private List<DerivedRun> _ended = [];
    private List<DerivedRun> _resting = [];
    private long _restAt;
    private long _goneBytes;
    private bool _hasLooked;

    /// <summary>How many workflows are held.</summary>
    public int Count { get; private set; }

    /// <summary>The open runs of workflow methods, ascending. They may be a second out of date.</summary>
    public IReadOnlyCollection<WorkflowId> OpenMethods => _openMethods;

    /// <summary>A workflow is held from now on.</summary>
    public void Add(WorkflowCells cells)
    {
        DerivedRun.Of(cells).Join(this);
        Count++;
    }

    /// <summary>
    /// Those that may have something to plan, ascending: a task has not ended, or results that changed are to be answered.
    /// </summary>
    public IEnumerable<WorkflowId> Open
    {
        get
        {
            Look();
            return _open;
        }
    }

    /// <summary>True for one of <see cref="Open"/>.</summary>
    public bool MayHaveWork(WorkflowId workflow)
    {
        Look();
        return _open.Contains(workflow);
    }

    /// <summary>Those of one bucket.</summary>
    public IEnumerable<WorkflowId> OpenOf(int bucket)
    {
        Look();
        return _open.InBucket(bucket);
    }

    /// <summary>The runs behind a place in the order of lists.</summary>
    public IEnumerable<(ListPlace Place, DerivedRun Run)> After(ListPlace place)
    {
        if (_placed.Count == 0 || place >= _placed.Max.Place) yield break;
        foreach (var next in _placed.GetViewBetween(new Placed(place, null), _placed.Max))
        {
            if (next.Place != place) yield return (next.Place, next.Run!);
        }
    }

    /// <summary>Time has passed: runs that ended and were left alone since the last round rest.</summary>
    public void Tend(Now now)
    {
        if (now.Ticks < _restAt) return;
        _restAt = now.After(RestPeriod);
        Look();
        foreach (var run in _resting.Where(static run => !run.IsMoved && !run.IsGone)) run.Rest();
        _resting.Clear();
        (_ended, _resting) = (_resting, _ended);
    }

    /// <summary>Memory is tight: runs that have ended rest at once, unless they may have something to plan.</summary>
    public void RestEnded()
    {
        Look();
        _resting.RemoveAll(TryRest);
        _ended.RemoveAll(TryRest);
    }

    /// <summary>Nobody waits for the run. A small one that has ended rests at once, while its states are young to the collector.</summary>
    public void RestIfSmall(DerivedRun run)
    {
        if (run is not { IsAwake: true, State: { Definition.Tasks.Count: <= FewTasksMax, Shown: null } state }) return;
        if (run.Cells is { Lineage: not null, IsStep: false } || state.Method?.JournalIfRead?.Steps.Count > FewTasksMax) return;
        if (state.HasMemory || MayPlan(state) || run.IsToReview) return;
        _open.Remove(run.Cells.Id);
        _openMethods.Remove(run.Cells.Id);
        run.Rest();
        run.IsMoved = false;
    }

    /// <summary>The run changed, or its states are made: it is looked at before anybody asks which are open.</summary>
    public void Note(DerivedRun run)
    {
        if (run.IsMoved || run.IsGone) return;
        run.IsMoved = true;
        _moved.Add(run);
    }

    /// <summary>Its submission arrived, or an earlier one of the same.</summary>
    public void Place(DerivedRun run, HlcTimestamp created)
    {
        _placed.Remove(PlaceOf(run));
        run.Created = created;
        _placed.Add(PlaceOf(run));
    }

    /// <summary>The workflow is held no longer.</summary>
    public void Remove(DerivedRun run, long freedBytes)
    {
        Count--;
        _placed.Remove(PlaceOf(run));
        _open.Remove(run.Cells.Id);
        _openMethods.Remove(run.Cells.Id);
        _goneBytes += freedBytes;
        if (_goneBytes >= GoneBytesMin + (GoneBytesPerEntry * (_moved.Count + _ended.Count + _resting.Count))) ReleaseGone();
    }

    // Their memory counts as free already, and may be given to a pack long before the next round would drop them.
    private void ReleaseGone()
    {
        _moved.RemoveAll(static run => run.IsGone);
        _ended.RemoveAll(static run => run.IsGone);
        _resting.RemoveAll(static run => run.IsGone);
        _goneBytes = 0;
    }

    private static Placed PlaceOf(DerivedRun run) => new(new ListPlace(run.Created, run.Cells.Id), run);

    private bool TryRest(DerivedRun run)
    {
        if (_open.Contains(run.Cells.Id)) return false;
        if (run is { IsAwake: true, IsGone: false }) run.Rest();
        return true;
    }

    private void Look()
    {
        if (_moved.Count == 0) return;
        var moved = _moved;
        _moved = [];
        foreach (var run in moved)
        {
            if (run is { IsMoved: true, IsGone: false }) Look(run);
            run.IsMoved = false;
            if (!_hasLooked) run.Cells.NotePassed();
        }

        _hasLooked = true;
    }

    private void Look(DerivedRun run)
    {
        var wasAwake = run.IsAwake;
        if (run.State is not { } state) return;
        if (MayPlan(state) || run.IsToReview) _open.Add(run.Cells.Id);
        else _open.Remove(run.Cells.Id);
        if (state.Method is not null) _openMethods.Add(run.Cells.Id);
        if (!state.Outcome.IsTerminal()) return;
        _openMethods.Remove(run.Cells.Id);
        // Nobody but this table asked for it.
        if (wasAwake) _ended.Add(run);
        else run.Rest();
    }

    private static bool MayPlan(RunState run) =>
        !run.Outcome.IsTerminal() || (run.Phase == WorkflowPhase.Active && run.Definition.OnWinnerChange != WinnerChangePolicy.Accept);

    private readonly record struct Placed(ListPlace Place, DerivedRun? Run) : IComparable<Placed>
    {
        public int CompareTo(Placed other) => Place.CompareTo(other.Place);
    }
}
