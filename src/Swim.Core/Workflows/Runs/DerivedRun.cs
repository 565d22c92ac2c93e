using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Caches everything that is derived from the cells (replicated values) of one workflow: the task states, the merge report and the summary
/// for lists. Each part is computed on first use, and is updated or invalidated when a cell changes. To save memory, the task states of a
/// finished workflow or a waiting job are dropped, and derived again on demand.
/// </summary>
internal sealed class DerivedRun(WorkflowCells cells) : ICellObserver
{
    private RunTable? _table;
    private RunState? _state;
    private MergeReport? _merges;
    private RunSummary? _summary;

    // Non-null while the workflow is a waiting job that hasn't changed since its task states were dropped.
    private IdleJob? _idleJob;

    // For an idle job, the time at which its delay or retry delay ends, or since which it has been queued, in Unix milliseconds.
    private long _dueMs;

    // True if the planner has examined the workflow since its last change.
    private bool _isReviewed;

    /// <summary>The cells from which everything here is derived.</summary>
    public WorkflowCells Cells => cells;

    /// <summary>The submission timestamp under which the <c>RunTable</c> has indexed the workflow.</summary>
    public HlcTimestamp Created { get; set; }

    /// <summary>The run's position in list order.</summary>
    public ListPlace Place => new(Created, cells.Id);

    /// <summary>True while the run is queued for the <c>RunTable</c> to update its indexes.</summary>
    public bool IsDirty { get; set; }

    /// <summary>True once the workflow's cells have been removed from this node's memory.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>True while the task states are in memory.</summary>
    public bool HasTaskStates => _state is not null;

    /// <summary>True for a waiting job whose task states were dropped, and that hasn't changed since.</summary>
    public bool IsIdleJob => _idleJob is not null;

    /// <summary>
    /// True for an idle job that this node's planner has already planned, so that the job has a timer or is in the ready queue.
    /// </summary>
    public bool IsPlanned => _idleJob is not null && _isReviewed && _state?.IsTouched != true;

    /// <summary>True if this node has written or confirmed the run's idle mark, and nothing in its tree has changed since.</summary>
    public bool IsMarkedIdle { get; set; }

    /// <summary>The indexes and counts of the <c>RunTable</c> that currently include this run.</summary>
    public RunIndexFlags IndexFlags { get; set; }

    /// <summary>Returns true for an idle job that can't start until after the given time.</summary>
    public bool IsDueAfter(long unixMs) => _idleJob is { Activity: RunActivity.Scheduled or RunActivity.Retrying } && _dueMs > unixMs;

    /// <summary>Returns what an idle job is doing at the given time, unless it is held. Returns null for any other run.</summary>
    public DueActivity? IdleActivityAt(long nowMs) => _idleJob is null ? null : ActivitySummary.At(_idleJob, _dueMs, nowMs);

    /// <summary>Marks all tasks for replanning, without deriving their states now.</summary>
    public void TouchAll()
    {
        _state?.TouchAll();
        if (_idleJob is not null) _isReviewed = false;
    }

    /// <summary>The state of every task, which is derived on first use. Null until a readable definition has arrived.</summary>
    public RunState? State
    {
        get
        {
            if (_state is not null || cells.Definition is not { } definition) return _state;
            using var subjectScope = cells.BeginWorkScope();
            _table?.MarkDirty(this);
            cells.ChargeMemory(BytesOf(definition));
            _state = RunState.Of(cells, definition);
            if (_idleJob is not null && _isReviewed) _state.MarkAllExamined();
            UpdateChargedMemory();
            return _state;
        }
    }

    /// <summary>The summary that lists show. Null until a readable definition has arrived.</summary>
    public RunSummary? Summary => _summary ??= State is { } state ? RunSummary.Of(cells, state) : null;

    /// <summary>
    /// The workflow's first failure. If a child workflow caused it, this is the failure inside that child. Null unless the workflow has
    /// finished with a failure.
    /// </summary>
    public RunFailure? Failure => Summary?.Failure switch
    {
        { Child: { } id } firstFailure
            when cells.OwningBucket?.Find(id) is { } child && child.Lineage?.Parent == cells.Id && !LineageValidator.IsTooDeep(child)
            && Of(child).Failure is { } inner =>
            inner with { Task = $"{firstFailure.Details.Task}/{inner.Task}" },
        var firstFailure => firstFailure?.Details,
    };

    /// <summary>The work that the workflow is waiting for. Null unless the workflow is open.</summary>
    public OpenWork? Work
    {
        get
        {
            if (_idleJob is not null) return OpenWork.Of(_idleJob, _dueMs);
            if (!IsOpen) return null;
            using var subjectScope = cells.BeginWorkScope();
            return State!.Work ??= OpenWork.Of(cells, State);
        }
    }

    /// <summary>The activity of the workflow's own tasks, excluding its children. Null unless the workflow is open.</summary>
    public ActivitySummary? Activity
    {
        get
        {
            if (_idleJob is not null) return ActivitySummary.Of(_idleJob, _dueMs);
            if (!IsOpen) return null;
            using var subjectScope = cells.BeginWorkScope();
            return State!.Activity ??= ActivitySummary.Of(cells, State);
        }
    }

    /// <summary>True until the workflow has finished. The summary provides the answer, so dropped task states stay dropped.</summary>
    public bool IsOpen => Summary is { } run && !run.Outcome.IsTerminal();

    /// <summary>
    /// True if the planner must examine the workflow even though it may have finished. A merge may have changed the outcome of a child, a
    /// wait, a loop or a retry, a failure may still have to be reported, or the record of a renewed key extended.
    /// </summary>
    public bool NeedsReview => !_isReviewed && (cells.EventCount > 0 || cells.HasRetries || cells.HasSagaVerdicts
        || RaceResolver.HasRaces(cells) || Summary?.HasStrayEffects == true || (Summary?.HasUndos == true && SplitBranches.MayBeIn(cells))
        || (cells.HasRenewedKey && !IsOpen) || cells.HasUnsettledCall || HeldSkips.IsUnsettled(cells)
        || (State is { } run && ((cells.Lineage is not null && (!MergeReports.HasNoConflicts(cells) || Forks.IsUnreported(cells)))
                || MayHaveLostRound(run)
            || FailureReports.IsPending(cells, run))));

    /// <summary>True if the planner has examined the workflow since its last change.</summary>
    public bool IsReviewed => _isReviewed;

    /// <summary>Records that the planner has examined the workflow in its current state.</summary>
    public void MarkReviewed()
    {
        (_isReviewed, IsMarkedIdle) = (true, false);
        _table?.MarkDirty(this);
    }

    /// <summary>Undoes <see cref="MarkReviewed"/>, because the planner has left something for later.</summary>
    public void RequestReview() => _isReviewed = false;

    /// <summary>The merge report, or null if there is nothing to report.</summary>
    public MergeReport? Merges
    {
        get
        {
            if (CachedReport is not { } report) return null;
            // This part isn't cached, because another workflow with the same key can arrive without changing this workflow's cells.
            if (cells is { IsReplaced: false, SupersededBy: { } holder })
                report = MergeReports.WithSupersedingWorkflow(report, cells, holder);
            return report.IsEmpty ? null : report;
        }
    }

    private MergeReport? CachedReport
    {
        get
        {
            using var subjectScope = cells.BeginWorkScope();
            return _merges ??= State is { } state ? Forks.AddTo(MergeReports.Of(cells, state), cells) : null;
        }
    }

    /// <summary>Returns the derived state that is attached to <paramref name="cells"/>, and creates it if there is none.</summary>
    public static DerivedRun Of(WorkflowCells cells) => (DerivedRun)(cells.Observer ??= new DerivedRun(cells));

    /// <summary>
    /// Starts reporting changes to the table. A workflow that is being unarchived already has cells, so it is indexed immediately.
    /// </summary>
    public void AttachTo(RunTable table)
    {
        _table = table;
        if (!cells.MayHave(CellKind.Definition)) return;
        table.SetListPosition(this, cells.Created);
        table.MarkDirty(this);
    }

    /// <summary>Drops the cached task views after the last client has stopped watching the workflow.</summary>
    public void DropViewCache() => _state?.ViewCache = null;

    /// <summary>
    /// Frees the memory of a finished workflow. The summary and the merge report are kept, and the rest is derived again on demand.
    /// </summary>
    public void Trim()
    {
        if (Summary is null || CachedReport is null) return;
        // Keep the states if the workflow was reopened meanwhile, or if it blocks children. Only its planner cache lists the children to
        // resume.
        if (_state is { HasCache: true } && (IsOpen || _state.Cache.Paused.Count > 0 || _state.Cache.BlockedByTask?.Count > 0)) return;
        DropStates();
    }

    /// <summary>
    /// Frees the memory of a waiting job. <paramref name="intern"/> interns the value that remains, so that similar jobs share one
    /// instance.
    /// </summary>
    public void TrimToIdleJob(Func<IdleJob, IdleJob> intern)
    {
        if (_idleJob is null && CachedReport is not null)
        {
            // This also stores the time in `_dueMs`, because the shared `IdleJob` holds no timestamps.
            (var job, _dueMs) = IdleJob.Of(cells, _state!, Summary!);
            _idleJob = intern(job);
            _summary = _idleJob.Summary;
            cells.ChargeMemory(_idleJob.HeldBytes);
        }

        _isReviewed &= !_state!.IsTouched;
        DropStates();
    }

    /// <inheritdoc/>
    public void OnSubmissionDecoded()
    {
        if (_summary is not null && !HasTaskStates && !IsRemoved) _table?.OnDecoded(this);
    }

    /// <inheritdoc/>
    public void OnCellChanged(in CellKey key)
    {
        InvalidateIdleMark();

        // The mark only repeats what follows from the other cells.
        if (key.Kind == CellKind.Idle) return;
        _state?.OnCell(key);
        UpdateChargedMemory();
        if (_idleJob is not null) cells.ChargeMemory(-_idleJob.HeldBytes);
        (_summary, _idleJob, _isReviewed) = (null, null, false);
        // The parent's task view includes the progress of this child, so that view is now outdated.
        if (cells.Lineage is { } lineage && cells.OwningBucket?.Find(lineage.Parent) is { } parent)
            Of(parent)._state?.ViewCache?.Invalidate(lineage.Task);

        // `BeginsSaga` marks a child that rolls back separately, such as a workflow that a method has called.
        if (cells.Lineage is { } inTree && cells.OwningBucket?.Find(inTree.Root) is { } root
            && (inTree.BeginsSaga || root.MayHave(CellKind.StrayEffect)))
            Of(root).OnCellOfChild();
        if (!MergeReports.StaysEmpty(_merges, cells, key)) _merges = null;
        _table?.MarkDirty(this);
        _table?.OnRunChanged?.Invoke(this);
        if (key.Kind == CellKind.Definition) _table?.SetListPosition(this, cells.Created);
    }

    /// <inheritdoc/>
    public void OnRemoved(long freedBytes)
    {
        IsRemoved = true;
        InvalidateIdleMark();
        _table?.Remove(this, freedBytes);
    }

    private static long BytesOf(WorkflowDefinition definition) =>
        MemoryAccount.PerRun + ((long)definition.Tasks.Count * MemoryAccount.PerTask);

    // A run's summary counts the stray effects of its child methods. Those are steps that succeeded after the method had abandoned them. A
    // child's journal or task status may be replicated later than the run, so the summary must then be rebuilt.
    private void OnCellOfChild()
    {
        if (_summary?.Outcome.IsTerminal() != true) return;
        _summary = null;
        _table?.MarkDirty(this);
    }

    private void InvalidateIdleMark()
    {
        IsMarkedIdle = false;
        if (cells.Lineage is { } lineage && cells.OwningBucket?.Find(lineage.Root)?.Observer is DerivedRun root) root.IsMarkedIdle = false;
    }

    private void DropStates()
    {
        if (_state is not null) cells.ChargeMemory(-BytesOf(_state.Definition) - _state.ChargedBytes);
        _state = null;
        cells.DropDecodedState();
    }

    // Updates the memory that is charged to the workflow for its compensation state and its journal.
    private void UpdateChargedMemory()
    {
        if (_state is null) return;
        var bytes = (_state.Effects?.HeldBytes ?? 0) + (_state.Method?.HeldBytes ?? 0);
        if (bytes != _state.ChargedBytes) cells.ChargeMemory(bytes - _state.ChargedBytes);
        _state.ChargedBytes = bytes;
    }

    // Returns true if the workflow has a failure and an `until` task that hasn't succeeded. A merge may have hidden a round in which that
    // task succeeded.
    private bool MayHaveLostRound(RunState run) => run.Rules.Elements.All.Failed > 0
        && run.Definition.Tasks.Any(task => task.Flow.Until is not null && run[task.Index] != TaskState.Succeeded);
}
