using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Indexes the runs of all workflows that are in memory, as opposed to archived. It orders them newest first for lists, and tracks those
/// that may need planning, so that no caller has to scan all workflows. The indexes are updated lazily, from the runs that reported a
/// change. The table also trims the derived state of finished runs and waiting jobs, to save memory.
/// </summary>
internal sealed class RunTable
{
    // A finished run keeps its task states for at least this long, because a client that learns of the outcome usually reads the run within
    // this time.
    private static readonly TimeSpan TrimPeriod = TimeSpan.FromSeconds(1);

    // For a run this small, deriving the states again is cheaper than having the garbage collector copy them.
    private const int SmallRunTasksMax = 32;

    // Removed runs are purged from the lists once they hold this many bytes. The bound grows with the lists, which keeps the cost linear.
    private const long RemovedBytesMin = 256 << 10;
    private const long RemovedBytesPerEntry = 64;

    private const int SharedJobsMax = 1_024;
    private const int SearchedTasksMax = 1_024;

    // All runs in list order.
    private readonly PagedSet<OrderEntry> _byListOrder = new();
    private readonly PagedSet<WorkflowId> _open = new();
    private readonly PagedSet<WorkflowId> _openMethods = new();
    private readonly PagedSet<WorkflowId> _withAttempts = new();

    // The interned idle jobs. An idle job is the compact form of a waiting job, and equal ones share an instance.
    private readonly HashSet<IdleJob> _sharedJobs = [];

    // Trimmed runs whose submission was decoded again since the last tick.
    private readonly List<DerivedRun> _decoded = [];

    // The runs that have changed since the last tick.
    private List<DerivedRun> _dirty = [];

    // The runs that changed before the last tick.
    private List<DerivedRun> _dirtyEarlier = [];
    private int _runningCount;

    // Finished runs that still have their task states. Each trim period moves them to `_dueForTrim`, and the next period trims them.
    private List<DerivedRun> _recentlyFinished = [];
    private List<DerivedRun> _dueForTrim = [];
    private long _nextTrimTicks;

    // The memory of the runs that were removed since the last purge, which the lists above may still keep alive.
    private long _removedBytes;
    private bool _isFirstPassDone;

    /// <summary>The number of workflows in the table.</summary>
    public int Count { get; private set; }

    /// <summary>Is called when a cell of a run changes, and when a run enters or leaves the table.</summary>
    public Action<DerivedRun>? OnRunChanged { get; set; }

    /// <summary>The open runs of workflow methods, in ascending order. The set may be up to a second out of date.</summary>
    public PagedSet<WorkflowId> OpenMethods => _openMethods;

    /// <summary>The number of runs that haven't finished.</summary>
    public int RunningCount
    {
        get
        {
            ReindexDirty();
            return _runningCount;
        }
    }

    /// <summary>The runs for which an executor may be running a task, in ascending order.</summary>
    public IEnumerable<WorkflowId> WithAttempts
    {
        get
        {
            ReindexDirty();
            return _withAttempts;
        }
    }

    /// <summary>Adds a workflow that this node has begun to store in memory.</summary>
    public void Add(WorkflowCells cells)
    {
        DerivedRun.Of(cells).AttachTo(this);
        Count++;
    }

    /// <summary>
    /// The runs that may need planning, in ascending order. These are the open runs, and finished runs that a merge may have changed.
    /// </summary>
    public PagedSet<WorkflowId> Open
    {
        get
        {
            ReindexDirty();
            return _open;
        }
    }

    /// <summary>Returns true if the run is in <see cref="Open"/>.</summary>
    public bool MayHaveWork(DerivedRun run)
    {
        ReindexIfDirty(run);
        return run.IndexFlags.HasFlag(RunIndexFlags.MayHaveWork);
    }

    /// <summary>Returns the runs that come after a position in list order, which is newest first.</summary>
    public IEnumerable<DerivedRun> After(ListPlace place)
    {
        foreach (var (created, run) in _byListOrder.From(new OrderEntry(place.Created, null)))
        {
            if (created != place.Created || run!.Place > place) yield return run!;
        }
    }

    /// <summary>Does the periodic work: updates the indexes, and trims the finished runs that haven't changed for a whole period.</summary>
    public void OnTick(Now now)
    {
        foreach (var run in _decoded.Where(static run => !run.HasTaskStates)) run.Cells.DropDecodedState();
        _decoded.Clear();

        // Changed runs wait for one tick. Most runs that other nodes plan finish within that time, so their states are derived only once.
        ReindexAll(ref _dirtyEarlier);
        (_dirty, _dirtyEarlier) = (_dirtyEarlier, _dirty);
        if (now.Ticks < _nextTrimTicks) return;
        _nextTrimTicks = now.After(TrimPeriod);
        ReindexDirty();
        foreach (var run in _dueForTrim.Where(static run => !run.IsDirty && !run.IsRemoved)) run.Trim();
        _dueForTrim.Clear();
        (_recentlyFinished, _dueForTrim) = (_dueForTrim, _recentlyFinished);
    }

    /// <summary>Trims all finished runs immediately, unless they may need planning. It is called when memory is low.</summary>
    public void TrimFinished()
    {
        ReindexDirty();
        _dueForTrim.RemoveAll(TryTrim);
        _recentlyFinished.RemoveAll(TryTrim);
    }

    /// <summary>
    /// Trims a small finished run or waiting job immediately, before its states survive a garbage collection. The caller must ensure that
    /// no command is waiting for the run.
    /// </summary>
    public void TrimIfSmall(DerivedRun run)
    {
        if (run is not { HasTaskStates: true, State: { Definition.Tasks.Count: <= SmallRunTasksMax, ViewCache: null } state }) return;

        // Children other than the steps of a workflow method are left for the tick to trim, and so are methods with many steps.
        if (run.Cells is { Lineage: not null, IsStep: false } || state.Method?.JournalIfRead?.Steps.Count > SmallRunTasksMax) return;

        // Reindexing turns a waiting job into an idle job. A job that is merely queued usually starts in a moment, so it is left for the
        // tick to trim.
        if (state[0] != TaskState.Pending && IdleJob.CanBeIdle(run.Cells, state)) ReindexIfDirty(run);
        if (state.HasCache || MayNeedPlanning(state) || run.NeedsReview) return;
        SetIndexFlags(run, RunIndexFlags.None);
        run.Trim();
        run.IsDirty = false;
    }

    /// <summary>
    /// Queues a run that has changed, or whose states were just derived. Queued runs are reindexed before the indexes are next read.
    /// </summary>
    public void MarkDirty(DerivedRun run)
    {
        if (run.IsDirty || run.IsRemoved) return;
        run.IsDirty = true;
        _dirty.Add(run);
    }

    /// <summary>Records that a reader has decoded the submission of a trimmed run. The next tick drops the decoded copy again.</summary>
    public void OnDecoded(DerivedRun run) => _decoded.Add(run);

    /// <summary>Updates the run's position in list order, after its submission or an earlier copy of that submission has arrived.</summary>
    public void SetListPosition(DerivedRun run, HlcTimestamp created)
    {
        _byListOrder.Remove(EntryOf(run));
        run.Created = created;
        _byListOrder.Put(EntryOf(run));
        OnRunChanged?.Invoke(run);
    }

    /// <summary>Removes a workflow that is no longer in memory.</summary>
    public void Remove(DerivedRun run, long freedBytes)
    {
        Count--;
        OnRunChanged?.Invoke(run);
        _byListOrder.Remove(EntryOf(run));
        SetIndexFlags(run, RunIndexFlags.None);
        _removedBytes += freedBytes;
        var entries = _dirty.Count + _dirtyEarlier.Count + _recentlyFinished.Count + _dueForTrim.Count + _decoded.Count;
        if (_removedBytes >= RemovedBytesMin + (RemovedBytesPerEntry * entries)) PurgeRemoved();
    }

    // The lists keep removed runs alive, although their memory already counts as free. The node may use that memory to load archived
    // workflows long before the next trim period would drop the runs.
    private void PurgeRemoved()
    {
        _dirty.RemoveAll(static run => run.IsRemoved);
        _dirtyEarlier.RemoveAll(static run => run.IsRemoved);
        _recentlyFinished.RemoveAll(static run => run.IsRemoved);
        _dueForTrim.RemoveAll(static run => run.IsRemoved);
        _decoded.RemoveAll(static run => run.IsRemoved);
        _removedBytes = 0;
    }

    private static OrderEntry EntryOf(DerivedRun run) => new(run.Created, run);

    private bool TryTrim(DerivedRun run)
    {
        if (run.IndexFlags.HasFlag(RunIndexFlags.MayHaveWork)) return false;
        if (run is { HasTaskStates: true, IsRemoved: false }) run.Trim();
        return true;
    }

    private void ReindexDirty()
    {
        ReindexAll(ref _dirtyEarlier);
        ReindexAll(ref _dirty);
    }

    private void ReindexAll(ref List<DerivedRun> list)
    {
        if (list.Count == 0) return;
        var dirty = list;
        list = [];
        foreach (var run in dirty)
        {
            ReindexIfDirty(run);

            // The first pass covers all recovered workflows. Reporting progress keeps the watchdog from mistaking it for a hang.
            if (!_isFirstPassDone) run.Cells.ReportScanProgress();
        }

        _isFirstPassDone = true;
    }

    private void ReindexIfDirty(DerivedRun run)
    {
        if (run is { IsDirty: true, IsRemoved: false }) Reindex(run);
        run.IsDirty = false;
    }

    private void Reindex(DerivedRun run)
    {
        var hadStates = run.HasTaskStates;
        if (run.State is not { } state) return;
        SetIndexFlags(run, IndexFlagsOf(run, state));
        if (IdleJob.CanBeIdle(run.Cells, state)) run.TrimToIdleJob(Intern);
        if (!state.Outcome.IsTerminal()) return;

        // If the states were derived only for this update, no other reader needs them, so they are dropped immediately.
        if (hadStates) _recentlyFinished.Add(run);
        else run.Trim();
    }

    private void SetIndexFlags(DerivedRun run, RunIndexFlags flags)
    {
        var changed = run.IndexFlags ^ flags;
        run.IndexFlags = flags;
        if (changed.HasFlag(RunIndexFlags.Running)) _runningCount += flags.HasFlag(RunIndexFlags.Running) ? 1 : -1;
        Update(_open, RunIndexFlags.MayHaveWork);
        Update(_openMethods, RunIndexFlags.Method);
        Update(_withAttempts, RunIndexFlags.HasAttempts);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _openMethods.Count <= _runningCount && _runningCount <= _open.Count,
                "every running workflow is among those that may need planning");
        }

        void Update(PagedSet<WorkflowId> set, RunIndexFlags flag)
        {
            if (!changed.HasFlag(flag)) return;
            if (flags.HasFlag(flag)) set.Put(run.Cells.Id);
            else set.Remove(run.Cells.Id);
        }
    }

    // Returns a shared instance that equals the job.
    private IdleJob Intern(IdleJob job)
    {
        if (_sharedJobs.TryGetValue(job, out var known)) return known;
        if (_sharedJobs.Count == SharedJobsMax) _sharedJobs.Clear();
        _sharedJobs.Add(job);
        return job;
    }

    private static RunIndexFlags IndexFlagsOf(DerivedRun run, RunState state)
    {
        if (state.Outcome.IsTerminal()) return MayNeedPlanning(state) || run.NeedsReview ? RunIndexFlags.MayHaveWork : RunIndexFlags.None;
        var flags = RunIndexFlags.MayHaveWork | RunIndexFlags.Running | (state.Method is null ? RunIndexFlags.None : RunIndexFlags.Method);
        return MayHaveAttempts(run.Cells, state) ? flags | RunIndexFlags.HasAttempts : flags;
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

    private static bool MayNeedPlanning(RunState run) =>
        !run.Outcome.IsTerminal() || (run.Phase == WorkflowPhase.Active && run.Definition.OnWinnerChange != WinnerChangePolicy.Accept);

    // An entry in list order. An entry without a run is a search key, which sorts before all runs with the same timestamp.
    private readonly record struct OrderEntry(HlcTimestamp Created, DerivedRun? Run) : IComparable<OrderEntry>
    {
        public int CompareTo(OrderEntry other)
        {
            if (Created != other.Created) return other.Created.CompareTo(Created);
            if (Run is null || other.Run is null) return Run is null ? -1 : 1;
            return new ListPlace(Created, Run.Cells.Id).CompareTo(new ListPlace(Created, other.Run.Cells.Id));
        }
    }
}
