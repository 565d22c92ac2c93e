using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The state of every task in a workflow, derived from the workflow's cells (its replicated values). Skipped tasks and the workflow's
/// outcome are never stored, so replicas with equal cells always agree on them. The state is updated incrementally: a changed cell costs
/// time only for its task and that task's dependents. It also records which tasks the planner has to examine.
/// </summary>
/// <remarks>
/// A changed cell is processed in these steps:
/// <list type="number">
/// <item><c>DerivedRun.OnCellChanged</c> passes the cell's key to <c>RunState.OnCell</c>, which invalidates the cached views.</item>
/// <item><c>RunState.OnTaskChanged</c> pushes the affected task onto a work stack.</item>
/// <item><c>RunState.DeriveQueued</c> pops each task, and <c>RunState.DeriveTask</c> computes its state from its winning status. For a task
/// that hasn't started, <c>StartRules.Evaluate</c> decides whether it waits, may start or is skipped.</item>
/// <item><c>StartRules.Set</c> updates the counts of the task's dependents, and pushes those whose start rule may now give another result.
/// Step 3 repeats until the stack is empty.</item>
/// <item><c>RunState.SetState</c> stores each new state. The task is marked as touched, which means that the planner must examine
/// it.</item>
/// <item>At the end of the turn, <c>Planner.Plan</c> collects the touched tasks with <c>RunState.TakeTouched</c>.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>The states depend only on the cells, and not on the order in which the cells arrived.</item>
/// <item>The counts by state add up to the number of tasks.</item>
/// <item>The work stack is empty between two cells, so the planner never sees a partial update.</item>
/// <item>A task counts as succeeded only once its whole result is on this node. Until then, it counts as running.</item>
/// </list>
/// </remarks>
internal sealed class RunState
{
    private static readonly int StateCount = (int)Enum.GetValues<TaskState>().Max() + 1;

    private readonly WorkflowCells _cells;
    private readonly TaskState[] _states;
    private readonly DependentsIndex _dependents;

    private readonly int[] _counts = new int[StateCount];
    private readonly Stack<int> _toDerive = [];

    // The tasks that the planner must examine, possibly with duplicates. Null if there are none.
    private List<int>? _touched;
    private bool _isAllTouched = true;
    private PlannerCache? _cache;
    private StartTracker? _startTracker;

    // Caches the first failed task, which every `on_failure` and `finally` task needs. Null until it is requested, and after a main task
    // changes.
    private int? _firstFailed;

    // The succeeded tasks whose result is still missing a chunk, by the hash that identifies the result's chunks.
    private Dictionary<ulong, SortedSet<int>>? _tasksAwaitingChunks;

    private RunState(WorkflowCells cells, WorkflowDefinition definition)
    {
        (_cells, Definition, _dependents) = (cells, definition, definition.Dependents);
        _states = new TaskState[definition.Tasks.Count];
        Array.Fill(_states, TaskState.Pending);
        _counts[(int)TaskState.Pending] = _states.Length;
        if (definition.OnWinnerChange != WinnerChangePolicy.Accept) InputChecks = new InputCheckQueue(definition);
        if (definition is { IsInSaga: true, Group: null }) Effects = new EffectTracker(cells, () => HasFailed);
        if (definition.Kind == WorkflowKind.Method) Method = new MethodRun(cells, definition.Tasks[^1]);
        Rules = new StartRules(cells, definition, _dependents, QueueForDerivation) { Effects = Effects };
    }

    /// <summary>The workflow's definition.</summary>
    public WorkflowDefinition Definition { get; }

    /// <summary>The stored phase of the workflow, such as active or cancelling.</summary>
    public WorkflowPhase Phase => _cells.Phase;

    /// <summary>Decides which tasks may start. By default, a task needs all of its dependencies to succeed.</summary>
    internal StartRules Rules { get; }

    /// <summary>The compensation state of a top-level workflow that uses <c>compensate</c>. Null for any other workflow.</summary>
    internal EffectTracker? Effects { get; }

    /// <summary>The journal state. Null unless this is the run of a workflow method.</summary>
    internal MethodRun? Method { get; }

    /// <summary>
    /// True once all main tasks have finished, and at least one has failed. The main tasks are those outside <c>on_failure</c> and
    /// <c>finally</c>.
    /// </summary>
    internal bool HasFailed => Rules is { HasMainEnded: true, Main.Failed: > 0 };

    /// <summary>The planner's cache for this run, which is created on first use.</summary>
    internal PlannerCache Cache => _cache ??= new PlannerCache();

    internal bool HasCache => _cache is not null;

    /// <summary>
    /// Tracks whether the workflow has started its work. It is only needed for workflows that share their job key with another.
    /// </summary>
    internal StartTracker Start => _startTracker ??= new StartTracker(_cells, Definition);

    /// <summary>True if the planner has tasks to examine.</summary>
    internal bool IsTouched => _isAllTouched || _touched is not null;

    /// <summary>True if a cancellation or a timeout has cancelled at least one task.</summary>
    internal bool IsCutShort => _cells.Cause is not (StopCause.None or StopCause.NotNeeded) && CountOf(TaskState.Cancelled) > 0;

    /// <summary>
    /// True if a saga is being stopped because a task has failed, and nobody has cancelled it. A cancellation doesn't change that cause.
    /// </summary>
    internal bool IsStoppedOnlyByFailure => _cells.EnteredPhase is { Phase: WorkflowPhase.Cancelling, Cause: StopCause.Failed } stop
        && _cells.Find(CellKind.PhaseEntered, stop.Key with { C = (ulong)StopCause.Cancelled }) is null;

    /// <summary>
    /// The tasks that may have used a replaced result. Null if the workflow's <c>on_winner_change</c> policy accepts such results.
    /// </summary>
    internal InputCheckQueue? InputChecks { get; }

    /// <summary>The task views that were last sent to watching clients. Null while no client is watching.</summary>
    internal TaskViewCache? ViewCache { get; set; }

    /// <summary>The cached output of the workflow, with the version of its bucket at the time when the output was computed.</summary>
    internal (long Version, ReadOnlyMemory<byte> Json, TaskFailure? Failure)? Output { get; set; }

    /// <summary>
    /// The latest progress report of each task, with the token of the attempt that sent it. Null until an attempt reports progress.
    /// </summary>
    internal Dictionary<int, (ulong Token, TaskProgress Progress)>? Progress { get; set; }

    /// <summary>The size in bytes of the arguments that the planner last built for a task.</summary>
    internal int LastArgumentBytes { get; set; }

    /// <summary>The size in bytes of the result that an executor last reported.</summary>
    internal int LastResultBytes { get; set; }

    /// <summary>The memory that is currently charged to the workflow for <c>Effects</c> and <c>Method</c>.</summary>
    internal long ChargedBytes { get; set; }

    /// <summary>The cache for <c>DerivedRun.Work</c>. Any change of a cell clears it.</summary>
    internal OpenWork? Work { get; set; }

    /// <summary>The cache for <c>DerivedRun.Activity</c>. Any change of a cell clears it.</summary>
    internal ActivitySummary? Activity { get; set; }

    /// <summary>Derives the states of all tasks, and marks them all as touched. The workflow's definition must have arrived.</summary>
    public static RunState Of(WorkflowCells cells, WorkflowDefinition definition)
    {
        var run = new RunState(cells, definition);
        for (var at = 0; at < definition.TopologicalOrder.Count; at++) run.OnTaskChanged(definition.TopologicalOrder[at]);
        return run;
    }

    /// <summary>The state of the task with this index.</summary>
    public TaskState this[int task] => _states[task];

    /// <summary>Returns the number of tasks in the given state.</summary>
    public int CountOf(TaskState state) => _counts[(int)state];

    /// <summary>The number of tasks that have finished, including skipped tasks.</summary>
    public int EndedCount =>
        CountOf(TaskState.Succeeded) + CountOf(TaskState.Failed) + CountOf(TaskState.Cancelled) + CountOf(TaskState.Skipped);

    /// <summary>Returns true if the task's dependencies and the loops around it allow it to start.</summary>
    public bool IsReady(TaskDefinition task) => IsReadyByOwnCells(task) && !IsHeldByOuterLoop(task);

    /// <summary>
    /// Returns true while the task belongs to a retried loop element that is waiting for the loop's <c>max_concurrency</c>.
    /// </summary>
    internal bool IsHeldByOuterLoop(TaskDefinition task) => RetriedElements.FindBlockingLoop(_cells, task.Index) is not null;

    /// <summary>Returns true if nothing in the task's own workflow prevents it from starting.</summary>
    internal bool IsReadyByOwnCells(TaskDefinition task)
    {
        if (_cells.AwaitsParent && task.Flow.Section == Section.Tasks) return false;
        var status = _cells.StatusOf(task.Index);
        if (IsStartRuleSettled(task, status)) return Rules.AreInputsFinished(task);
        return Rules.Evaluate(task) == FlowOutcome.Succeeded && (HasStarted(status) || Rules.Elements.Admits(task.Index));
    }

    /// <summary>
    /// Returns the task's first dependency that failed, was cancelled or was skipped because of a failure. Returns null if there is none.
    /// </summary>
    public TaskDefinition? FailedDependency(TaskDefinition task)
    {
        foreach (var dependency in task.DependsOn)
        {
            if (Rules[dependency] == FlowOutcome.Failed) return Definition.Tasks[dependency];
        }

        return null;
    }

    /// <summary>
    /// The workflow's state. It equals <c>Open</c> while a task or a compensation is unfinished, and is the final outcome afterward.
    /// </summary>
    public WorkflowState Outcome => this switch
    {
        _ when EndedCount < _states.Length || Effects?.IsBusy == true => Open,
        { Effects.Counts.Failed: > 0 } => WorkflowState.Failed,
        { IsCutShort: true } or { Phase: WorkflowPhase.RollingBack } =>
            _cells.Cause is StopCause.Timeout or StopCause.Failed or StopCause.ParentGone ? WorkflowState.Failed : WorkflowState.Cancelled,
        { Rules.Elements.All.Failed: 0 } => WorkflowState.Succeeded,
        { Effects.IsWholeDue: true } or { Definition.Group.Kind: GroupKind.Saga } => WorkflowState.Failed,
        // A failed workflow is partial if some of its work succeeded. A job's delay task doesn't count as work.
        _ => Rules.Main.Succeeded > (Definition.IsDelayed ? 1 : 0) ? WorkflowState.Partial : WorkflowState.Failed,
    };

    /// <summary>
    /// The non-final state that follows from the stored phase. Clients see it while the workflow is open, and while its outcome isn't
    /// durable enough to show.
    /// </summary>
    public WorkflowState Open => Phase switch
    {
        _ when Effects is { IsWholeDue: true, Counts.Busy: > 0 } => WorkflowState.RollingBack,
        WorkflowPhase.Cancelling when !IsStoppedOnlyByFailure => WorkflowState.Cancelling,
        WorkflowPhase.RollingBack => WorkflowState.RollingBack,
        _ => WorkflowState.Running,
    };

    /// <summary>
    /// Returns the tasks that the planner must examine, and clears that set. These are the tasks whose state, readiness or finished
    /// attempts changed since the last call, and those passed to <c>Touch</c>, in ascending order. The first call, and the first after a
    /// change of phase, returns all tasks in topological order.
    /// </summary>
    public IEnumerable<int> TakeTouched()
    {
        if (Assertions.Enabled) Assertions.Check(_toDerive.Count == 0, "the planner never sees partially derived states");
        if (!IsTouched) return [];
        var (touched, isAll) = (_touched, _isAllTouched);
        (_touched, _isAllTouched) = (null, false);
        if (isAll) return Definition.TopologicalOrder;
        touched!.SortDistinct();
        return touched!;
    }

    /// <summary>
    /// Clears the initial mark on all tasks. It is used when dropped states are derived again, and the planner had already examined them.
    /// </summary>
    internal void MarkAllExamined() => _isAllTouched = false;

    /// <summary>Marks a task for the planner to examine.</summary>
    public void Touch(int task)
    {
        if (_isAllTouched || task >= _states.Length || _touched?[^1] == task) return;
        (_touched ??= []).Add(task);

        // If another node plans the run, nothing drains this list, so duplicates are removed to bound its size.
        if (_touched.Count > 2 * _states.Length) _touched.SortDistinct();
    }

    /// <summary>Marks every task for the planner to examine, and invalidates the planner's caches.</summary>
    public void TouchAll()
    {
        _isAllTouched = true;
        _cache?.Invalidate();
        Method?.Invalidate();
        Effects?.Changes.IncludesAll = true;
    }

    /// <summary>
    /// Returns true if the task must stop because its workflow is being stopped. A workflow method isn't stopped: it receives the
    /// cancellation, and finishes by itself.
    /// </summary>
    internal bool MustStop(TaskDefinition task) =>
        // `IsReplayed` marks the task that runs a workflow method.
        Phase >= WorkflowPhase.Cancelling && !task.IsReplayed && task.Flow.Section == Section.Tasks;

    /// <summary>Returns the main task that failed or was cancelled first, or null if there is none.</summary>
    internal int? FirstFailed() => Rules.Main.Failed == 0 ? null : _firstFailed ??= FirstFailed(isCleanup: false);

    /// <summary>
    /// Returns the <c>on_failure</c> or <c>finally</c> task that failed or was cancelled first, or null if there is none.
    /// </summary>
    internal int? FirstFailedHandler() => FirstFailed(isCleanup: true);

    /// <summary>
    /// Returns the subkey of the cell that records that the task's <c>when</c> condition was false. It includes a hash of the results that
    /// the condition reads, so the condition is evaluated again if a merge replaces one of them.
    /// </summary>
    internal Subkey ConditionKey(TaskDefinition task)
    {
        var hash = task.Flow.Section == Section.Tasks ? 0 : (ulong)(FirstFailed() + 1 ?? 0);
        foreach (var input in task.Inputs) hash = StableHash.Of(StaleInputs.CurrentOutcomeOf(_cells, this, input).Hash, hash);
        return new Subkey((ulong)task.Index, hash);
    }

    /// <summary>Updates the states after the cell with this key was added, replaced or removed.</summary>
    internal void OnCell(in CellKey key)
    {
        (Work, Activity) = (null, null);

        // For almost every kind of cell, `Subkey.A` is the index of its task. Invalidating a view by mistake is harmless.
        if (key.Subkey.A < (ulong)_states.Length) ViewCache?.Invalidate((int)key.Subkey.A);
        if (Method?.OnCell(key) == true) Touch(Method.Task.Index);
        switch (key.Kind)
        {
            case CellKind.Status or CellKind.Result or CellKind.AttemptEnd
                when key.Subkey.A < (ulong)_states.Length:
                OnTaskChanged((int)key.Subkey.A); break;
            case CellKind.Inputs when key.Subkey.A < (ulong)_states.Length: InputChecks?.Add((int)key.Subkey.A); break;
            case CellKind.ConditionFalse or CellKind.Reopened
                when key.Subkey.A < (ulong)_states.Length:
                OnTaskChanged((int)key.Subkey.A); break;
            case CellKind.Phase or CellKind.PhaseEntered or CellKind.Paused or CellKind.Released: OnPhase(); break;
            case CellKind.Effect or CellKind.SagaVerdict or CellKind.RollbackBegun when Effects is not null: OnEffect(key); break;
            case CellKind.RaceWinner when Rules.HasMainEnded: Effects?.Changes.IncludesAll = true; break;
            case CellKind.Event: _cache?.OnEvent(key.Subkey.A); break;
            case CellKind.EventUsed: _cache?.UsedEvents?.Add(~key.Subkey.B); break;
            case CellKind.Chunk: OnChunk(key.Subkey.A); break;
            default: break;
        }
    }

    private static bool HasStarted(TaskStatus? status) => status is { State: not TaskState.Pending };

    // Returns true if the start rule no longer applies, because the task's first claim has settled it. The exception is a task with the
    // default rule, which makes no further attempt if a merge takes away a success that it needs.
    private bool IsStartRuleSettled(TaskDefinition task, TaskStatus? status) => HasStarted(status) && (status!.IsControl
        || task.Flow.Rule != StartRule.AllSucceeded || task.Flow.Section != Section.Tasks || Definition.Group?.IsSequential == true);

    private int? FirstFailed(bool isCleanup) => Enumerable.Range(0, _states.Length)
        .Where(task => _states[task] is TaskState.Failed or TaskState.Cancelled && IsCleanupTask(task) == isCleanup)
        .Select(static task => (int?)task).MinBy(task => _cells.StatusOf(task!.Value)!.Timestamp);

    private bool IsCleanupTask(int task) => Definition.Tasks[task].Flow.Section != Section.Tasks;

    // A merge may have replaced the task's result without changing its state, which can change the `when` conditions of its dependents.
    private void QueueConditionalDependents(int task)
    {
        foreach (var dependent in _dependents.Of(task))
        {
            if (Definition.Tasks[dependent].Flow.When is not null) QueueForDerivation(dependent);
        }
    }

    private void QueueForDerivation(int task)
    {
        Touch(task);
        _toDerive.Push(task);
    }

    private void OnPhase()
    {
        TouchAll();
        Rules.ReevaluateCleanupTasks();
        DeriveQueued();
    }

    // The `on_failure` and `finally` tasks wait for the rollback, so they are derived again when the rollback starts or stops.
    private void OnEffect(in CellKey key)
    {
        var wasBusy = Effects!.IsBusy;
        Effects.OnCell(key);
        if (wasBusy == Effects.IsBusy || !Rules.HasMainEnded) return;
        Rules.ReevaluateCleanupTasks();
        DeriveQueued();
    }

    private void OnChunk(ulong hash)
    {
        if (_tasksAwaitingChunks is null || !_tasksAwaitingChunks.Remove(hash, out var tasks)) return;
        foreach (var task in tasks) OnTaskChanged(task);
    }

    // Derives the task again, then its dependents, and so on through the graph. A stack replaces recursion, because chains can be very
    // long.
    private void OnTaskChanged(int changed)
    {
        _startTracker?.OnChanged(Definition.Tasks[changed]);
        if (_states[changed].IsTerminal()) QueueConditionalDependents(changed);
        QueueForDerivation(changed);
        DeriveQueued(changed);
    }

    // A finished task is derived again whenever another of its dependencies finishes. Its dependents are invalidated only if it really
    // changes.
    private void DeriveQueued(int? changed = null)
    {
        while (_toDerive.TryPop(out var task))
        {
            var (before, outcome) = (_states[task], Rules[task]);
            var after = DeriveTask(task);
            if (before != after) SetState(task, before, after);
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    after.IsTerminal() == (Rules[task] != FlowOutcome.Open),
                    "dependents see a task as finished exactly when its state is final");
            }

            if (!IsCleanupTask(task)) _firstFailed = null;
            var hasChanged = task == changed || before != after || outcome != Rules[task];
            if (InputChecks is not null || ViewCache is not null)
                InvalidateTask(task, hasChanged && (before.IsTerminal() || after.IsTerminal()));
        }
    }

    // If a task has finished or was reopened, its dependents may have used a different result, or may be skipped for a different reason.
    private void InvalidateTask(int task, bool withDependents)
    {
        InvalidateTask(task);
        if (!withDependents) return;
        foreach (var dependent in _dependents.Of(task)) InvalidateTask(dependent);
    }

    private void InvalidateTask(int task)
    {
        InputChecks?.Add(task);
        ViewCache?.Invalidate(task);
    }

    private void SetState(int task, TaskState before, TaskState after)
    {
        if (Assertions.Enabled)
            Assertions.Check(_states[task] == before && _counts[(int)before] > 0, "a task leaves the state under which it is counted");
        _states[task] = after;
        _counts[(int)before]--;
        _counts[(int)after]++;
        if (Assertions.Enabled) Assertions.Check(_counts.Sum() == _states.Length, "the counts by state add up to the number of tasks");
        Touch(task);
    }

    private TaskState DeriveTask(int task)
    {
        var status = _cells.StatusOf(task);
        // A success whose result hasn't arrived yet counts as running, so that no client sees it and no dependent starts without the
        // result.
        var (state, outcome) = IsResultMissing(task, status)
            ? (TaskState.Running, FlowOutcome.Open)
            : DeriveFromStatus(Definition.Tasks[task], status);
        Rules.Set(task, outcome);
        var resumedAt = RetriedElements.ResumedAt(_cells, task, status);

        // This records the state with the loop's concurrency limit, which may admit another element (iteration) as a result.
        if (Rules.Elements.Admit(task, state, status?.Generation ?? 0, resumedAt) is not { } element) return state;
        foreach (var admitted in Rules.Elements.TasksOf(element)) QueueForDerivation(admitted);
        return state;
    }

    private (TaskState State, FlowOutcome Ending) DeriveFromStatus(TaskDefinition task, TaskStatus? status) => status?.State switch
    {
        TaskState.Succeeded => (TaskState.Succeeded, FlowOutcome.Succeeded),
        TaskState.Cancelled when status.Detail.Failure.Code == FlowCodes.NotNeeded => (TaskState.Skipped, FlowOutcome.NotNeeded),
        TaskState.Cancelled when status.Attempt == 0 && IsSkippedInSaga(task) => (TaskState.Skipped, FlowOutcome.SkippedByCondition),
        TaskState.Failed or TaskState.Cancelled => (status.State, FlowOutcome.Failed),
        _ when IsStartRuleSettled(task, status) => (status!.State, FlowOutcome.Open),
        _ => Rules.Evaluate(task) switch
        {
            (FlowOutcome.Failed or FlowOutcome.SkippedByCondition) and var skip => (TaskState.Skipped, skip),
            FlowOutcome.Succeeded when !HasStarted(status) && IsConditionFalse(task) => (TaskState.Skipped, FlowOutcome.SkippedByCondition),
            _ => (status?.State ?? TaskState.Pending, FlowOutcome.Open),
        },
    };

    // When a workflow times out on one side of a partition, that side cancels all of its tasks, even those that the other side skips by a
    // condition. Such a task counts as skipped. If it counted as failed, it would roll back work, such as an order, that the other side has
    // completed.
    private bool IsSkippedInSaga(TaskDefinition task) => Definition.IsInSaga
        && Rules.Evaluate(task) is var ruleResult
        && (ruleResult == FlowOutcome.SkippedByCondition || (ruleResult == FlowOutcome.Succeeded && IsConditionFalse(task)));

    /// <summary>Returns true if the task's condition was found to be false for its current inputs.</summary>
    internal bool IsConditionFalse(TaskDefinition task) => task.Flow.When is not null
        && _cells.OfTask(CellKind.ConditionFalse, task.Index).Any() && _cells.Find(CellKind.ConditionFalse, ConditionKey(task)) is not null;

    // Returns true if the task has succeeded but its result is incomplete here. The task is derived again when a missing chunk arrives.
    private bool IsResultMissing(int task, TaskStatus? status)
    {
        if (status is not { State: TaskState.Succeeded } || _cells.ResultLengthOf(task) is not null) return false;
        if (_cells.WinnerOf(task) is not { } result) return true;
        var hash = RunPayloads.Result(result).Output.KeyOf(0).A;
        _tasksAwaitingChunks ??= [];
        if (!_tasksAwaitingChunks.TryGetValue(hash, out var tasks)) _tasksAwaitingChunks[hash] = tasks = [];
        tasks.Add(task);
        return true;
    }
}
