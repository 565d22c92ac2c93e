using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Activities;
using Swim.Core.Runs.Control;
using Swim.Core.Runs.Journals;
using Swim.Core.Runs.Keys;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs;

/// <summary>
/// Where every task of a workflow stands, derived from the winning cells: SKIPPED and the outcome are never written, so two
/// replicas with equal cells show the same. Follows the cells one by one: a change costs a look at its task and at those that depend
/// on it, however many tasks there are. Remembers which tasks moved since the planner last asked.
/// </summary>
public sealed class RunState
{
    private static readonly int StateCount = (int)Enum.GetValues<TaskState>().Max() + 1;

    private readonly WorkflowCells _cells;
    private readonly TaskState[] _states;
    private readonly Dependents _dependents;

    private readonly int[] _counts = new int[StateCount];
    private readonly Stack<int> _toDerive = [];
    private List<int>? _touched;
    private bool _isAllTouched = true;
    private RunMemory? _memory;
    private StartWatch? _start;

    // Each handler asks for it. Null until one does, and after a change of another task.
    private int? _firstFailed;

    // Tasks whose result lacks a chunk, by the hash that names its chunks.
    private Dictionary<ulong, SortedSet<int>>? _lackingChunks;

    private RunState(WorkflowCells cells, WorkflowDefinition definition)
    {
        (_cells, Definition, _dependents) = (cells, definition, definition.Dependents);
        _states = new TaskState[definition.Tasks.Count];
        Array.Fill(_states, TaskState.Pending);
        _counts[(int)TaskState.Pending] = _states.Length;
        if (definition.OnWinnerChange != WinnerChangePolicy.Accept) Comparisons = new Comparisons(definition);
        if (definition is { IsInSaga: true, Group: null }) Effects = new EffectBook(cells, () => HasFailed);
        if (definition.Kind == WorkflowKind.Method) Method = new MethodRun(cells, definition.Tasks[^1]);
        Rules = new StartRules(cells, definition, _dependents, Review) { Effects = Effects };
    }

    /// <summary>What runs.</summary>
    public WorkflowDefinition Definition { get; }

    /// <summary>The written phase.</summary>
    public WorkflowPhase Phase => _cells.Phase;

    /// <summary>Which tasks may start. A task without a rule of its own needs the success of all that it depends on.</summary>
    internal StartRules Rules { get; }

    /// <summary>Of a top-level workflow that uses <c>compensate</c>: what it owes. Else null.</summary>
    internal EffectBook? Effects { get; }

    /// <summary>It is null unless this is the run of a workflow method.</summary>
    internal MethodRun? Method { get; }

    /// <summary>True once the tasks outside the handlers have ended, and not all well.</summary>
    internal bool HasFailed => Rules is { HasMainEnded: true, Main.Failed: > 0 };

    /// <summary>What its planner has in memory; made when it is needed.</summary>
    internal RunMemory Memory => _memory ??= new RunMemory();

    internal bool HasMemory => _memory is not null;

    /// <summary>Whether it has started. Only workflows that share their key with another are asked.</summary>
    internal StartWatch Start => _start ??= new StartWatch(_cells, Definition);

    /// <summary>True where the planner has tasks to look at.</summary>
    internal bool IsTouched => _isAllTouched || _touched is not null;

    /// <summary>True where a cancel or a timeout has ended a task.</summary>
    internal bool IsCutShort => _cells.Cause is not (StopCause.None or StopCause.NotNeeded) && CountOf(TaskState.Cancelled) > 0;

    /// <summary>Which tasks may have been given what no longer wins; null where nobody answers that.</summary>
    internal Comparisons? Comparisons { get; }

    /// <summary>What those who follow it were shown; null while nobody does.</summary>
    internal ShownTasks? Shown { get; set; }

    /// <summary>Its output as it was last shown, with the version of its bucket then.</summary>
    internal (long Version, ReadOnlyMemory<byte> Json, TaskFailure? Failure)? Output { get; set; }

    /// <summary>How far attempts are, by task, each with its token. Null until one has said so.</summary>
    internal Dictionary<int, (ulong Token, TaskProgress Progress)>? Progress { get; set; }

    /// <summary>The size of the arguments that its planner has made last.</summary>
    internal int LastArgumentBytes { get; set; }

    /// <summary>The size of the result that an executor has reported last.</summary>
    internal int LastResultBytes { get; set; }

    /// <summary>The memory that is counted for its effects and its journal.</summary>
    internal long EffectBytes { get; set; }

    /// <summary>It is kept until the next change.</summary>
    internal OpenWork? Work { get; set; }

    /// <summary>It is kept until the next change.</summary>
    internal OwnActivity? Activity { get; set; }

    /// <summary>Derives the states; the definition must have arrived. The planner has seen none of them.</summary>
    public static RunState Of(WorkflowCells cells, WorkflowDefinition definition)
    {
        var run = new RunState(cells, definition);
        for (var at = 0; at < definition.TopologicalOrder.Count; at++) run.Follow(definition.TopologicalOrder[at]);
        return run;
    }

    /// <summary>Where the task stands.</summary>
    public TaskState this[int task] => _states[task];

    /// <summary>How many tasks stand so.</summary>
    public int CountOf(TaskState state) => _counts[(int)state];

    /// <summary>How many tasks have ended.</summary>
    public int EndedCount => CountOf(TaskState.Succeeded) + CountOf(TaskState.Failed) + CountOf(TaskState.Cancelled) + CountOf(TaskState.Skipped);

    /// <summary>True when its dependencies and the loops around it let it start.</summary>
    public bool IsReady(TaskDefinition task) => IsReadyByOwnCells(task) && !IsHeldByOuterLoop(task);

    /// <summary>True while the retried element that it lies in waits for a place.</summary>
    internal bool IsHeldByOuterLoop(TaskDefinition task) => RetriedElements.HolderOf(_cells, task.Index) is not null;

    /// <summary>True when nothing in its own workflow keeps it from starting.</summary>
    internal bool IsReadyByOwnCells(TaskDefinition task)
    {
        if (_cells.AwaitsParent && task.Flow.Section == Section.Tasks) return false;
        var status = _cells.StatusOf(task.Index);
        if (IsDecided(task, status)) return Rules.HasValues(task);
        return Rules.Judge(task) == Ending.Succeeded && (HasStarted(status) || Rules.Elements.Admits(task.Index));
    }

    /// <summary>The first dependency that ended without success, or null.</summary>
    public TaskDefinition? FailedDependency(TaskDefinition task)
    {
        foreach (var dependency in task.DependsOn)
        {
            if (Rules[dependency] == Ending.Failed) return Definition.Tasks[dependency];
        }

        return null;
    }

    /// <summary>The workflow's state: its phase while a task is open, else the outcome.</summary>
    public WorkflowState Outcome => this switch
    {
        _ when EndedCount < _states.Length || Effects?.IsBusy == true => Open,
        { Effects.Debts.Failed: > 0 } => WorkflowState.Failed,
        { IsCutShort: true } or { Phase: WorkflowPhase.RollingBack } =>
            _cells.Cause is StopCause.Timeout or StopCause.Failed or StopCause.ParentGone ? WorkflowState.Failed : WorkflowState.Cancelled,
        { Rules.Elements.All.Failed: 0 } => WorkflowState.Succeeded,
        { Effects.IsWholeDue: true } or { Definition.Group.Kind: GroupKind.Saga } => WorkflowState.Failed,
        _ => Rules.Main.Succeeded > (Definition.IsDelayed ? 1 : 0) ? WorkflowState.Partial : WorkflowState.Failed,
    };

    /// <summary>What the written phase makes of it while a task is open, or while an end is not to be shown yet.</summary>
    public WorkflowState Open => Phase switch
    {
        _ when Effects is { IsWholeDue: true, Debts.Busy: > 0 } => WorkflowState.RollingBack,
        WorkflowPhase.Cancelling when _cells.Cause != StopCause.Failed => WorkflowState.Cancelling,
        WorkflowPhase.RollingBack => WorkflowState.RollingBack,
        _ => WorkflowState.Running,
    };

    /// <summary>
    /// The tasks to look at: those whose state, readiness or ended attempts changed since the last call, and those touched by name;
    /// ascending. All tasks at first, and after the phase changed.
    /// </summary>
    public IEnumerable<int> TakeTouched()
    {
        if (!IsTouched) return [];
        var (touched, isAll) = (_touched, _isAllTouched);
        (_touched, _isAllTouched) = (null, false);
        if (isAll) return Definition.TopologicalOrder;
        touched!.SortOnce();
        return touched!;
    }

    /// <summary>The planner has seen these states before they were dropped.</summary>
    internal void NoteSeen() => _isAllTouched = false;

    /// <summary>Has the planner look at the task.</summary>
    public void Touch(int task)
    {
        if (_isAllTouched || task >= _states.Length || _touched?[^1] == task) return;
        (_touched ??= []).Add(task);

        // Nobody takes them once another node plans the run.
        if (_touched.Count > 2 * _states.Length) _touched.SortOnce();
    }

    /// <summary>Has the planner look at every task.</summary>
    public void TouchAll()
    {
        _isAllTouched = true;
        _memory?.Invalidate();
        Method?.Invalidate();
        Effects?.Changes.IsAll = true;
    }

    /// <summary>True where the task is to end with its workflow. A workflow method is told instead, and ends by itself.</summary>
    internal bool Stops(TaskDefinition task) =>
        Phase >= WorkflowPhase.Cancelling && !task.IsReplayed && task.Flow.Section == Section.Tasks;

    /// <summary>The task whose failure came first, outside the handlers; null for none.</summary>
    internal int? FirstFailed() => Rules.Main.Failed == 0 ? null : _firstFailed ??= FirstFailed(isHandler: false);

    /// <summary>The same among the handlers.</summary>
    internal int? FirstFailedHandler() => FirstFailed(isHandler: true);

    /// <summary>Says that the task's condition is false for what has won by now. After a merge, that may be another key.</summary>
    internal Subkey ConditionKey(TaskDefinition task)
    {
        var hash = task.Flow.Section == Section.Tasks ? 0 : (ulong)(FirstFailed() + 1 ?? 0);
        foreach (var input in task.Inputs) hash = StableHash.Of(StaleInputs.Now(_cells, this, input).Hash, hash);
        return new Subkey((ulong)task.Index, hash);
    }

    /// <summary>A cell under that key was put or taken out.</summary>
    internal void OnCell(in CellKey key)
    {
        (Work, Activity) = (null, null);

        // Nearly every kind has its task there.
        if (key.Subkey.A < (ulong)_states.Length) Shown?.Forget((int)key.Subkey.A);
        if (Method?.OnCell(key) == true) Touch(Method.Task.Index);
        switch (key.Kind)
        {
            case CellKind.Status or CellKind.Result or CellKind.AttemptEnd when key.Subkey.A < (ulong)_states.Length: Follow((int)key.Subkey.A); break;
            case CellKind.Inputs when key.Subkey.A < (ulong)_states.Length: Comparisons?.Add((int)key.Subkey.A); break;
            case CellKind.ConditionFalse or CellKind.Reopened when key.Subkey.A < (ulong)_states.Length: Follow((int)key.Subkey.A); break;
            case CellKind.Phase or CellKind.PhaseEntered or CellKind.Paused or CellKind.Released: OnPhase(); break;
            case CellKind.Effect or CellKind.SagaVerdict or CellKind.RollbackBegun when Effects is not null: OnEffect(key); break;
            case CellKind.Event: _memory?.OnEvent(key.Subkey.A); break;
            case CellKind.Chunk: OnChunk(key.Subkey.A); break;
            default: break;
        }
    }

    private static bool HasStarted(TaskStatus? status) => status is { State: not TaskState.Pending };

    // The first claim settles the rule. But no attempt is made without a success that the task needs.
    private bool IsDecided(TaskDefinition task, TaskStatus? status) => HasStarted(status) && (status!.IsControl
        || task.Flow.Rule != StartRule.AllSucceeded || task.Flow.Section != Section.Tasks || Definition.Group?.IsSequential == true);

    private int? FirstFailed(bool isHandler) => Enumerable.Range(0, _states.Length)
        .Where(task => _states[task] is TaskState.Failed or TaskState.Cancelled && IsHandler(task) == isHandler)
        .Select(static task => (int?)task).MinBy(task => _cells.StatusOf(task!.Value)!.Timestamp);

    private bool IsHandler(int task) => Definition.Tasks[task].Flow.Section != Section.Tasks;

    // Another result may have won while the state stayed the same.
    private void ReviewConditionsOn(int task)
    {
        foreach (var dependent in _dependents.Of(task))
        {
            if (Definition.Tasks[dependent].Flow.When is not null) Review(dependent);
        }
    }

    private void Review(int task)
    {
        Touch(task);
        _toDerive.Push(task);
    }

    private void OnPhase()
    {
        TouchAll();
        Rules.ReviewHandlers();
        DeriveAll();
    }

    private void OnEffect(in CellKey key)
    {
        var wasBusy = Effects!.IsBusy;
        Effects.OnCell(key);
        if (wasBusy == Effects.IsBusy || !Rules.HasMainEnded) return;
        Rules.ReviewHandlers();
        DeriveAll();
    }

    private void OnChunk(ulong hash)
    {
        if (_lackingChunks is null || !_lackingChunks.Remove(hash, out var tasks)) return;
        foreach (var task in tasks) Follow(task);
    }

    // Whoever depends on a task that moved follows, and so on down the graph. Not by recursion: chains are long.
    private void Follow(int changed)
    {
        _start?.OnChanged(Definition.Tasks[changed]);
        if (_states[changed].IsTerminal()) ReviewConditionsOn(changed);
        Review(changed);
        DeriveAll(changed);
    }

    // A task that has ended is reviewed at each later end of a dependency. That is news to its dependents only if it moves.
    private void DeriveAll(int? changed = null)
    {
        while (_toDerive.TryPop(out var task))
        {
            var (before, ending) = (_states[task], Rules[task]);
            var after = Derive(task);
            if (before != after) Move(task, before, after);
            if (!IsHandler(task)) _firstFailed = null;
            var isNews = task == changed || before != after || ending != Rules[task];
            if (Comparisons is not null || Shown is not null) Tell(task, isNews && (before.IsTerminal() || after.IsTerminal()));
        }
    }

    // Who depends on a task that ended, or is open again, may have been given another result, or is skipped for another reason.
    private void Tell(int task, bool withDependents)
    {
        Tell(task);
        if (!withDependents) return;
        foreach (var dependent in _dependents.Of(task)) Tell(dependent);
    }

    private void Tell(int task)
    {
        Comparisons?.Add(task);
        Shown?.Forget(task);
    }

    private void Move(int task, TaskState before, TaskState after)
    {
        _states[task] = after;
        _counts[(int)before]--;
        _counts[(int)after]++;
        Touch(task);
    }

    private TaskState Derive(int task)
    {
        var status = _cells.StatusOf(task);
        // A success whose result has not arrived yet counts as under way: nobody may be shown it, or build on it, without.
        var (state, ending) = IsWithoutResult(task, status) ? (TaskState.Running, Ending.Open) : Derive(Definition.Tasks[task], status);
        Rules.Set(task, ending);
        var resumedAt = RetriedElements.ResumedAt(_cells, task, status);
        if (Rules.Elements.Admit(task, state, status?.Generation ?? 0, resumedAt) is not { } element) return state;
        foreach (var admitted in Rules.Elements.TasksOf(element)) Review(admitted);
        return state;
    }

    private (TaskState State, Ending Ending) Derive(TaskDefinition task, TaskStatus? status) => status?.State switch
    {
        TaskState.Succeeded => (TaskState.Succeeded, Ending.Succeeded),
        TaskState.Cancelled when status.Detail.Failure.Code == FlowCodes.NotNeeded => (TaskState.Skipped, Ending.NotNeeded),
        TaskState.Cancelled when status.Attempt == 0 && IsPassedInSaga(task) => (TaskState.Skipped, Ending.Passed),
        TaskState.Failed or TaskState.Cancelled => (status.State, Ending.Failed),
        _ when IsDecided(task, status) => (status!.State, Ending.Open),
        _ => Rules.Judge(task) switch
        {
            (Ending.Failed or Ending.Passed) and var skip => (TaskState.Skipped, skip),
            Ending.Succeeded when !HasStarted(status) && IsConditionFalse(task) => (TaskState.Skipped, Ending.Passed),
            _ => (status?.State ?? TaskState.Pending, Ending.Open),
        },
    };

    // A side that timed out has cancelled all its tasks. That must not reverse an order which the other side has completed.
    private bool IsPassedInSaga(TaskDefinition task) => Definition.IsInSaga
        && Rules.Judge(task) is var verdict && (verdict == Ending.Passed || (verdict == Ending.Succeeded && IsConditionFalse(task)));

    private bool IsConditionFalse(TaskDefinition task) => task.Flow.When is not null
        && _cells.OfTask(CellKind.ConditionFalse, task.Index).Any() && _cells.Find(CellKind.ConditionFalse, ConditionKey(task)) is not null;

    private bool IsWithoutResult(int task, TaskStatus? status)
    {
        if (status is not { State: TaskState.Succeeded } || _cells.ResultLengthOf(task) is not null) return false;
        if (_cells.WinnerOf(task) is not { } result) return true;
        var hash = RunPayloads.Result(result).Output.KeyOf(0).A;
        _lackingChunks ??= [];
        if (!_lackingChunks.TryGetValue(hash, out var tasks)) _lackingChunks[hash] = tasks = [];
        tasks.Add(task);
        return true;
    }
}
