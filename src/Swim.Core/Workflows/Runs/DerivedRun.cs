using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Activities;
using Swim.Core.Runs.Journals;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// What follows from the cells of one workflow: where its tasks stand, its merge report, and what lists show of it. Made when somebody
/// asks, kept beside the cells, and changed with them.
/// </summary>
internal sealed class DerivedRun(WorkflowCells cells) : ICellFollower
{
    private RunTable? _table;
    private RunState? _state;
    private MergeReport? _merges;
    private RunSummary? _summary;
    private RestingJob? _job;
    private long _dueMs;
    private bool _isReviewed;

    /// <summary>Whose run it is.</summary>
    public WorkflowCells Cells => cells;

    /// <summary>When it was submitted, as the table has it.</summary>
    public HlcTimestamp Created { get; set; }

    /// <summary>True while the table has it to look at.</summary>
    public bool IsMoved { get; set; }

    /// <summary>True once the cells are held here no longer.</summary>
    public bool IsGone { get; private set; }

    /// <summary>True while the states of its tasks are in memory.</summary>
    public bool IsAwake => _state is not null;

    /// <summary>True for a job that waits, and whose states were dropped since its last change.</summary>
    public bool IsRestingJob => _job is not null;

    /// <summary>True for such a job if this node's planner has its timer or its place in the queue.</summary>
    public bool IsPlanned => _job is not null && _isReviewed && _state?.IsTouched != true;

    /// <summary>The sets and counts of the table that have it.</summary>
    public RunSets Sets { get; set; }

    /// <summary>True for a resting job that cannot start until after that time.</summary>
    public bool IsDueAfter(long unixMs) => _job is { Activity: RunActivity.Scheduled or RunActivity.Retrying } && _dueMs > unixMs;

    /// <summary>Has the planner look at all of it, without making its states now.</summary>
    public void TouchAll()
    {
        _state?.TouchAll();
        if (_job is not null) _isReviewed = false;
    }

    /// <summary>Where every task stands. Null until a definition that can be read arrived.</summary>
    public RunState? State
    {
        get
        {
            if (_state is not null || cells.Definition is not { } definition) return _state;
            using var holding = cells.TakeInHand();
            _table?.Note(this);
            cells.Charge(BytesOf(definition));
            _state = RunState.Of(cells, definition);
            if (_job is not null && _isReviewed) _state.NoteSeen();
            CountEffects();
            return _state;
        }
    }

    /// <summary>What lists show of it. Null until a definition that can be read arrived.</summary>
    public RunSummary? Summary => _summary ??= State is { } state ? RunSummary.Of(cells, state) : null;

    /// <summary>The failure that came first, inside the child where a child has failed. Null unless it has ended with one.</summary>
    public RunFailure? Failure => Summary?.Failure switch
    {
        { Child: { } id } own when cells.Home?.Find(id) is { } child && child.Lineage?.Parent == cells.Id && !Kinship.IsTooDeep(child)
            && Of(child).Failure is { } inner =>
            inner with { Task = $"{own.Shown.Task}/{inner.Task}" },
        var own => own?.Shown,
    };

    /// <summary>What it waits for. Null unless it is open.</summary>
    public OpenWork? Work
    {
        get
        {
            if (_job is not null) return OpenWork.Of(_job, _dueMs);
            if (!IsOpen) return null;
            using var holding = cells.TakeInHand();
            return State!.Work ??= OpenWork.Of(cells, State);
        }
    }

    /// <summary>What its own tasks are doing. Null unless it is open.</summary>
    public OwnActivity? Activity
    {
        get
        {
            if (_job is not null) return OwnActivity.Of(_job, _dueMs);
            if (!IsOpen) return null;
            using var holding = cells.TakeInHand();
            return State!.Activity ??= OwnActivity.Of(cells, State);
        }
    }

    /// <summary>True while a task has not ended. Of one that rests its summary tells.</summary>
    public bool IsOpen => Summary is { } run && !run.Outcome.IsTerminal();

    /// <summary>
    /// True where a planner must look at it even if it has ended: a merge may have changed how a child, a wait, a loop or a retry ends.
    /// </summary>
    public bool IsToReview => !_isReviewed && (cells.EventCount > 0 || cells.HasRetries || cells.HasVerdicts
        || (State is { } run && ((cells.Lineage is not null && (!MergeReports.IsPlain(cells) || Forks.IsUnreported(cells)))
                || HasLostRound(run)
            || FailureReports.IsOwed(cells, run))));

    /// <summary>A planner has seen it as it is.</summary>
    public void NoteReviewed()
    {
        _isReviewed = true;
        _table?.Note(this);
    }

    /// <summary>The merge report; null where there is nothing to tell.</summary>
    public MergeReport? Merges
    {
        get
        {
            if (Report is not { } report) return null;
            // A rival may come without a change here.
            if (cells is { IsReplaced: false, SupersededBy: { } holder }) report = MergeReports.Yielded(report, cells, holder);
            return report.IsEmpty ? null : report;
        }
    }

    private MergeReport? Report
    {
        get
        {
            using var holding = cells.TakeInHand();
            return _merges ??= State is { } state ? Forks.AddTo(MergeReports.Of(cells, state), cells) : null;
        }
    }

    /// <summary>What was derived of the workflow, to which <paramref name="cells"/> belong.</summary>
    public static DerivedRun Of(WorkflowCells cells) => (DerivedRun)(cells.Follower ??= new DerivedRun(cells));

    /// <summary>From now on it tells the table of its changes. One that thaws has cells already.</summary>
    public void Join(RunTable table)
    {
        _table = table;
        if (!cells.MayHave(CellKind.Definition)) return;
        table.Place(this, cells.Created);
        table.Note(this);
    }

    /// <summary>Nobody follows it any more.</summary>
    public void StopShowing() => _state?.Shown = null;

    /// <summary>It has ended: all but what lists show is dropped, and made again when somebody asks.</summary>
    public void Rest()
    {
        if (Summary is null || Report is null) return;
        // It was reopened meanwhile, or holds children back: only its memory knows whom to wake.
        if (_state is { HasMemory: true } && (IsOpen || _state.Memory.Paused.Count > 0 || _state.Memory.Held?.Count > 0)) return;
        DropStates();
    }

    /// <summary>The same for a job that waits. <paramref name="share"/> returns an equal value that others have already.</summary>
    public void RestAsJob(Func<RestingJob, RestingJob> share)
    {
        if (_job is null && Report is not null)
        {
            (var job, _dueMs) = RestingJob.Of(cells, _state!, Summary!);
            _job = share(job);
            _summary = _job.Summary;
            cells.Charge(_job.HeldBytes);
        }

        _isReviewed &= !_state!.IsTouched;
        DropStates();
    }

    /// <inheritdoc/>
    public void OnDecoded()
    {
        if (_summary is not null && !IsAwake && !IsGone) _table?.NoteDecoded(this);
    }

    /// <inheritdoc/>
    public void OnCell(in CellKey key)
    {
        _state?.OnCell(key);
        CountEffects();
        if (_job is not null) cells.Charge(-_job.HeldBytes);
        (_summary, _job, _isReviewed) = (null, null, false);
        // The parent shows how far its child is.
        if (cells.Lineage is { } lineage && cells.Home?.Find(lineage.Parent) is { } parent) Of(parent)._state?.Shown?.Forget(lineage.Task);
        if (cells.Lineage is { BeginsSaga: true } called && cells.Home?.Find(called.Root) is { } root) Of(root).OnCellOfChild();
        if (!MergeReports.StaysEmpty(_merges, cells, key)) _merges = null;
        _table?.Note(this);
        if (key.Kind == CellKind.Definition) _table?.Place(this, cells.Created);
    }

    /// <inheritdoc/>
    public void OnTaken(long freedBytes)
    {
        IsGone = true;
        _table?.Remove(this, freedBytes);
    }

    private static long BytesOf(WorkflowDefinition definition) => HeldMemory.OfRun + ((long)definition.Tasks.Count * HeldMemory.OfTask);

    // The summary of a success counts the stray effects of child methods, whose journals may be replicated after it.
    private void OnCellOfChild()
    {
        if (_summary?.Outcome != WorkflowState.Succeeded) return;
        _summary = null;
        _table?.Note(this);
    }

    private void DropStates()
    {
        if (_state is not null) cells.Charge(-BytesOf(_state.Definition) - _state.EffectBytes);
        _state = null;
        cells.Rest();
    }

    private void CountEffects()
    {
        if (_state is null) return;
        var bytes = (_state.Effects?.HeldBytes ?? 0) + (_state.Method?.HeldBytes ?? 0);
        if (bytes != _state.EffectBytes) cells.Charge(bytes - _state.EffectBytes);
        _state.EffectBytes = bytes;
    }

    private bool HasLostRound(RunState run) => run.Rules.Elements.All.Failed > 0
        && run.Definition.Tasks.Any(task => task.Flow.Until is not null && run[task.Index] != TaskState.Succeeded);
}
