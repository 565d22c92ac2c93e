using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// The runs of all workflows that are not sealed: the newest first for lists, and those that have something to plan. Follows the cells, so
/// that nobody has to go through all that is held. What is derived of a run that has ended, or of a job that waits, is dropped soon
/// after.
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

    private const int SharedJobsMax = 1_024;
    private const int SearchedTasksMax = 1_024;

    private readonly PagedSet<Placed> _placed = new();
    private readonly PagedSet<WorkflowId> _open = new();
    private readonly PagedSet<WorkflowId> _openMethods = new();
    private readonly PagedSet<WorkflowId> _withAttempts = new();
    private readonly HashSet<RestingJob> _sharedJobs = [];
    private readonly List<DerivedRun> _decoded = [];
    private List<DerivedRun> _moved = [];

    // These have changed before the last tick.
    private List<DerivedRun> _movedEarlier = [];
    private int _runningCount;
    private List<DerivedRun> _ended = [];
    private List<DerivedRun> _resting = [];
    private long _restAt;
    private long _goneBytes;
    private bool _hasLooked;

    /// <summary>How many workflows are held.</summary>
    public int Count { get; private set; }

    /// <summary>The open runs of workflow methods, ascending. They may be a second out of date.</summary>
    public PagedSet<WorkflowId> OpenMethods => _openMethods;

    /// <summary>How many have not ended.</summary>
    public int RunningCount
    {
        get
        {
            Look();
            return _runningCount;
        }
    }

    /// <summary>Those of which an executor may be running a task, ascending.</summary>
    public IEnumerable<WorkflowId> WithAttempts
    {
        get
        {
            Look();
            return _withAttempts;
        }
    }

    /// <summary>A workflow is held from now on.</summary>
    public void Add(WorkflowCells cells)
    {
        DerivedRun.Of(cells).Join(this);
        Count++;
    }

    /// <summary>
    /// Those that may have something to plan, ascending: a task has not ended, or results that changed are to be answered.
    /// </summary>
    public PagedSet<WorkflowId> Open
    {
        get
        {
            Look();
            return _open;
        }
    }

    /// <summary>True for one of <see cref="Open"/>.</summary>
    public bool MayHaveWork(DerivedRun run)
    {
        LookIfMoved(run);
        return run.Sets.HasFlag(RunSets.MayHaveWork);
    }

    /// <summary>The runs behind a place in the order of lists.</summary>
    public IEnumerable<(ListPlace Place, DerivedRun Run)> After(ListPlace place) => _placed.From(new Placed(place.Created, null))
        .Select(static next => (Place: new ListPlace(next.Created, next.Run!.Cells.Id), next.Run)).SkipWhile(next => next.Place <= place);

    /// <summary>Time has passed: runs that ended and were left alone since the last round rest.</summary>
    public void Tend(Now now)
    {
        foreach (var run in _decoded.Where(static run => !run.IsAwake)) run.Cells.Rest();
        _decoded.Clear();

        // Most runs that others plan end within a tick, and are then derived only once.
        LookAt(ref _movedEarlier);
        (_moved, _movedEarlier) = (_movedEarlier, _moved);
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

    /// <summary>Nobody waits for the run. A small one that has ended or waits rests at once, while its states are young.</summary>
    public void RestIfSmall(DerivedRun run)
    {
        if (run is not { IsAwake: true, State: { Definition.Tasks.Count: <= FewTasksMax, Shown: null } state }) return;
        if (run.Cells is { Lineage: not null, IsStep: false } || state.Method?.JournalIfRead?.Steps.Count > FewTasksMax) return;

        // A job that is merely queued mostly starts in a moment, so it is left to the tick.
        if (state[0] != TaskState.Pending && RestingJob.IsPossible(run.Cells, state)) LookIfMoved(run);
        if (state.HasMemory || MayPlan(state) || run.IsToReview) return;
        File(run, RunSets.None);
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

    /// <summary>Somebody has read the submission of a run that rests. The next tick drops it again.</summary>
    public void NoteDecoded(DerivedRun run) => _decoded.Add(run);

    /// <summary>Its submission arrived, or an earlier one of the same.</summary>
    public void Place(DerivedRun run, HlcTimestamp created)
    {
        _placed.Remove(PlaceOf(run));
        run.Created = created;
        _placed.Put(PlaceOf(run));
    }

    /// <summary>The workflow is held no longer.</summary>
    public void Remove(DerivedRun run, long freedBytes)
    {
        Count--;
        _placed.Remove(PlaceOf(run));
        File(run, RunSets.None);
        _goneBytes += freedBytes;
        var entries = _moved.Count + _movedEarlier.Count + _ended.Count + _resting.Count + _decoded.Count;
        if (_goneBytes >= GoneBytesMin + (GoneBytesPerEntry * entries)) ReleaseGone();
    }

    // Their memory counts as free already, and may be given to a pack long before the next round would drop them.
    private void ReleaseGone()
    {
        _moved.RemoveAll(static run => run.IsGone);
        _movedEarlier.RemoveAll(static run => run.IsGone);
        _ended.RemoveAll(static run => run.IsGone);
        _resting.RemoveAll(static run => run.IsGone);
        _decoded.RemoveAll(static run => run.IsGone);
        _goneBytes = 0;
    }

    private static Placed PlaceOf(DerivedRun run) => new(run.Created, run);

    private bool TryRest(DerivedRun run)
    {
        if (run.Sets.HasFlag(RunSets.MayHaveWork)) return false;
        if (run is { IsAwake: true, IsGone: false }) run.Rest();
        return true;
    }

    private void Look()
    {
        LookAt(ref _movedEarlier);
        LookAt(ref _moved);
    }

    private void LookAt(ref List<DerivedRun> list)
    {
        if (list.Count == 0) return;
        var moved = list;
        list = [];
        foreach (var run in moved)
        {
            LookIfMoved(run);
            if (!_hasLooked) run.Cells.NotePassed();
        }

        _hasLooked = true;
    }

    private void LookIfMoved(DerivedRun run)
    {
        if (run is { IsMoved: true, IsGone: false }) Look(run);
        run.IsMoved = false;
    }

    private void Look(DerivedRun run)
    {
        var wasAwake = run.IsAwake;
        if (run.State is not { } state) return;
        File(run, SetsOf(run, state));
        if (RestingJob.IsPossible(run.Cells, state)) run.RestAsJob(Share);
        if (!state.Outcome.IsTerminal()) return;

        // Nobody but this table asked for it.
        if (wasAwake) _ended.Add(run);
        else run.Rest();
    }

    private void File(DerivedRun run, RunSets sets)
    {
        var changed = run.Sets ^ sets;
        run.Sets = sets;
        if (changed.HasFlag(RunSets.Running)) _runningCount += sets.HasFlag(RunSets.Running) ? 1 : -1;
        Update(_open, RunSets.MayHaveWork);
        Update(_openMethods, RunSets.Method);
        Update(_withAttempts, RunSets.HasAttempts);

        void Update(PagedSet<WorkflowId> set, RunSets which)
        {
            if (!changed.HasFlag(which)) return;
            if (sets.HasFlag(which)) set.Put(run.Cells.Id);
            else set.Remove(run.Cells.Id);
        }
    }

    private RestingJob Share(RestingJob job)
    {
        if (_sharedJobs.TryGetValue(job, out var known)) return known;
        if (_sharedJobs.Count == SharedJobsMax) _sharedJobs.Clear();
        _sharedJobs.Add(job);
        return job;
    }

    private static RunSets SetsOf(DerivedRun run, RunState state)
    {
        if (state.Outcome.IsTerminal()) return MayPlan(state) || run.IsToReview ? RunSets.MayHaveWork : RunSets.None;
        var sets = RunSets.MayHaveWork | RunSets.Running | (state.Method is null ? RunSets.None : RunSets.Method);
        return MayHaveAttempts(run.Cells, state) ? sets | RunSets.HasAttempts : sets;
    }

    // A wait and a child count as running too. Large runs are few, so they are not searched for those.
    private static bool MayHaveAttempts(WorkflowCells cells, RunState state)
    {
        if (state.CountOf(TaskState.Claimed) + state.CountOf(TaskState.Running) == 0) return false;
        if (state.Definition.Tasks.Count > SearchedTasksMax) return true;
        for (var task = 0; task < state.Definition.Tasks.Count; task++)
        {
            if (state[task] is TaskState.Claimed or TaskState.Running && cells.StatusOf(task)?.IsControl != true) return true;
        }

        return false;
    }

    private static bool MayPlan(RunState run) =>
        !run.Outcome.IsTerminal() || (run.Phase == WorkflowPhase.Active && run.Definition.OnWinnerChange != WinnerChangePolicy.Accept);

    // One without a run comes before all others of its time.
    private readonly record struct Placed(HlcTimestamp Created, DerivedRun? Run) : IComparable<Placed>
    {
        public int CompareTo(Placed other)
        {
            if (Created != other.Created) return other.Created.CompareTo(Created);
            if (Run is null || other.Run is null) return Run is null ? -1 : 1;
            return new ListPlace(Created, Run.Cells.Id).CompareTo(new ListPlace(Created, other.Run.Cells.Id));
        }
    }
}
