using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// Indexes the runs of all workflows that are in memory, as opposed to archived. It orders them newest first for lists, and tracks those
/// that may need planning, so that no caller has to scan all workflows. The indexes are updated lazily, from the runs that reported a
/// change. The table also trims the derived state of finished runs and waiting jobs, to save memory.
/// </summary>
internal sealed class RunTable
{
    // A finished run keeps its task states for this long, because a client that learns of the outcome usually reads the run within this
    // time.
    private static readonly TimeSpan RestPeriod = TimeSpan.FromSeconds(1);

    // For a run this small, deriving the states again is cheaper than having the garbage collector copy them.
    private const int FewTasksMax = 32;

    // Removed runs are purged from the lists once they hold this many bytes. The bound grows with the lists, which keeps the cost linear.
    private const long GoneBytesMin = 256 << 10;
    private const long GoneBytesPerEntry = 64;

    private const int SharedJobsMax = 1_024;
    private const int SearchedTasksMax = 1_024;

    // All runs in list order.
    private readonly PagedSet<Placed> _placed = new();
    private readonly PagedSet<WorkflowId> _open = new();
    private readonly PagedSet<WorkflowId> _openMethods = new();
    private readonly PagedSet<WorkflowId> _withAttempts = new();
    private readonly HashSet<RestingJob> _sharedJobs = [];

    // Trimmed runs whose submission was decoded again since the last tick.
    private readonly List<DerivedRun> _decoded = [];

    // The runs that have changed since the last tick.
    private List<DerivedRun> _moved = [];

    // The runs that changed before the last tick.
    private List<DerivedRun> _movedEarlier = [];
    private int _runningCount;

    // Finished runs that still have their task states. Each trim period moves them to `_dueForTrim`, and the next period trims them.
    private List<DerivedRun> _ended = [];
    private List<DerivedRun> _resting = [];
    private long _restAt;
    private long _goneBytes;
    private bool _hasLooked;

    /// <summary>The number of workflows in the table.</summary>
    public int Count { get; private set; }

    /// <summary>The open runs of workflow methods, in ascending order. The set may be up to a second out of date.</summary>
    public PagedSet<WorkflowId> OpenMethods => _openMethods;

    /// <summary>The number of runs that haven't finished.</summary>
    public int RunningCount
    {
        get
        {
            Look();
            return _runningCount;
        }
    }

    /// <summary>The runs for which an executor may be running a task, in ascending order.</summary>
    public IEnumerable<WorkflowId> WithAttempts
    {
        get
        {
            Look();
            return _withAttempts;
        }
    }

    /// <summary>Adds a workflow that this node has begun to store in memory.</summary>
    public void Add(WorkflowCells cells)
    {
        DerivedRun.Of(cells).Join(this);
        Count++;
    }

    /// <summary>
    /// The runs that may need planning, in ascending order. These are the open runs, and finished runs that a merge may have changed.
    /// </summary>
    public PagedSet<WorkflowId> Open
    {
        get
        {
            Look();
            return _open;
        }
    }

    /// <summary>Returns true if the run is in <see cref="Open"/>.</summary>
    public bool MayHaveWork(DerivedRun run)
    {
        LookIfMoved(run);
        return run.Sets.HasFlag(RunSets.MayHaveWork);
    }

    /// <summary>Returns the runs that come after a position in list order, which is newest first.</summary>
    public IEnumerable<(ListPlace Place, DerivedRun Run)> After(ListPlace place) => _placed.From(new Placed(place.Created, null))
        .Select(static next => (Place: new ListPlace(next.Created, next.Run!.Cells.Id), next.Run)).SkipWhile(next => next.Place <= place);

    /// <summary>Does the periodic work: updates the indexes, and trims the finished runs that haven't changed for a whole period.</summary>
    public void Tend(Now now)
    {
        foreach (var run in _decoded.Where(static run => !run.IsAwake)) run.Cells.Rest();
        _decoded.Clear();

        // Changed runs wait for one tick. Most runs that other nodes plan finish within that time, so their states are derived only once.
        LookAt(ref _movedEarlier);
        (_moved, _movedEarlier) = (_movedEarlier, _moved);
        if (now.Ticks < _restAt) return;
        _restAt = now.After(RestPeriod);
        Look();
        foreach (var run in _resting.Where(static run => !run.IsMoved && !run.IsGone)) run.Rest();
        _resting.Clear();
        (_ended, _resting) = (_resting, _ended);
    }

    /// <summary>Trims all finished runs immediately, unless they may need planning. It is called when memory is low.</summary>
    public void RestEnded()
    {
        Look();
        _resting.RemoveAll(TryRest);
        _ended.RemoveAll(TryRest);
    }

    /// <summary>
    /// Trims a small finished run or waiting job immediately, before its states survive a garbage collection. The caller must ensure that
    /// no command is waiting for the run.
    /// </summary>
    public void RestIfSmall(DerivedRun run)
    {
        if (run is not { IsAwake: true, State: { Definition.Tasks.Count: <= FewTasksMax, Shown: null } state }) return;
        if (run.Cells is { Lineage: not null, IsStep: false } || state.Method?.JournalIfRead?.Steps.Count > FewTasksMax) return;

        // A job that is merely queued usually starts in a moment, so it is left for the tick to trim.
        if (state[0] != TaskState.Pending && RestingJob.IsPossible(run.Cells, state)) LookIfMoved(run);
        if (state.HasMemory || MayPlan(state) || run.IsToReview) return;
        File(run, RunSets.None);
        run.Rest();
        run.IsMoved = false;
    }

    /// <summary>
    /// Queues a run that has changed, or whose states were just derived. Queued runs are reindexed before the indexes are next read.
    /// </summary>
    public void Note(DerivedRun run)
    {
        if (run.IsMoved || run.IsGone) return;
        run.IsMoved = true;
        _moved.Add(run);
    }

    /// <summary>Records that a reader has decoded the submission of a trimmed run. The next tick drops the decoded copy again.</summary>
    public void NoteDecoded(DerivedRun run) => _decoded.Add(run);

    /// <summary>Updates the run's position in list order, after its submission or an earlier copy of that submission has arrived.</summary>
    public void Place(DerivedRun run, HlcTimestamp created)
    {
        _placed.Remove(PlaceOf(run));
        run.Created = created;
        _placed.Put(PlaceOf(run));
    }

    /// <summary>Removes a workflow that is no longer in memory.</summary>
    public void Remove(DerivedRun run, long freedBytes)
    {
        Count--;
        _placed.Remove(PlaceOf(run));
        File(run, RunSets.None);
        _goneBytes += freedBytes;
        var entries = _moved.Count + _movedEarlier.Count + _ended.Count + _resting.Count + _decoded.Count;
        if (_goneBytes >= GoneBytesMin + (GoneBytesPerEntry * entries)) ReleaseGone();
    }

    // The lists keep removed runs alive. Their memory already counts as free, and may be used to load an archive entry long before the next
    // period would drop them.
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

            // The first pass covers all recovered workflows. Reporting progress keeps the watchdog from mistaking it for a hang.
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

        // If the states were derived only for this update, no other reader needs them, so they are dropped immediately.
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
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _openMethods.Count <= _runningCount && _runningCount <= _open.Count,
                "every running workflow is among those that may need planning");
        }

        void Update(PagedSet<WorkflowId> set, RunSets which)
        {
            if (!changed.HasFlag(which)) return;
            if (sets.HasFlag(which)) set.Put(run.Cells.Id);
            else set.Remove(run.Cells.Id);
        }
    }

    // Returns a shared instance that equals the job.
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

    // Waits and child workflows are also in the Running state, but have no executor. Large runs are rare, so they are assumed to have
    // attempts instead of being searched.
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

    // An entry in list order. An entry without a run is a search key, which sorts before all runs with the same timestamp.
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
