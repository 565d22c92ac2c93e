using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// Where every task of a workflow stands, derived from the winning cells: SKIPPED and the outcome are never written, so two
/// replicas with equal cells show the same. Follows the cells one by one: a change costs a look at its task and at those that depend
/// on it, however many tasks there are. Remembers which tasks moved since the planner last asked.
/// </summary>
public sealed partial class RunState
{
    private static readonly int StateCount = (int)Enum.GetValues<TaskState>().Max() + 1;

    private readonly WorkflowCells _cells;
    private readonly TaskState[] _states;
    private readonly Dependents _dependents;

    // Of each task: dependencies that have not succeeded, and those that ended without success.
    private readonly int[] _unmet;
    private readonly int[] _failed;
    private readonly int[] _counts = new int[StateCount];
    private readonly Stack<int> _toDerive = [];
    private SortedSet<int> _touched = [];
    private bool _isAllTouched = true;
    private RunMemory? _memory;

    // Tasks whose result lacks a chunk, by the hash that names its chunks.
    private Dictionary<ulong, SortedSet<int>>? _lackingChunks;

    private RunState(WorkflowCells cells, WorkflowDefinition definition)
    {
        (_cells, Definition, _dependents) = (cells, definition, new Dependents(definition));
        var count = definition.Tasks.Count;
        (_states, _unmet, _failed) = (new TaskState[count], new int[count], new int[count]);
        Array.Fill(_states, TaskState.Pending);
        _counts[(int)TaskState.Pending] = count;
        for (var task = 0; task < count; task++) _unmet[task] = definition.Tasks[task].DependsOn.Count;
        if (definition.OnWinnerChange != WinnerChangePolicy.Accept) Comparisons = new Comparisons(definition);
        if (definition.HasFlow) Rules = new StartRules(cells, definition, _dependents, Review);
    }

    /// <summary>What runs.</summary>
    public WorkflowDefinition Definition { get; }

    /// <summary>The written phase.</summary>
    public WorkflowPhase Phase => _cells.Phase;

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

    /// <summary>Derives the states; the definition must have arrived. The planner has seen none of them.</summary>
    public static RunState Of(WorkflowCells cells, WorkflowDefinition definition)
    {
        var run = new RunState(cells, definition);
        foreach (var task in definition.TopologicalOrder) run.Follow(task);
        return run;
    }

    /// <summary>Where the task stands.</summary>
    public TaskState this[int task] => _states[task];

    /// <summary>How many tasks stand so.</summary>
    public int CountOf(TaskState state) => _counts[(int)state];

    /// <summary>How many tasks have ended.</summary>
    public int EndedCount => CountOf(TaskState.Succeeded) + CountOf(TaskState.Failed) + CountOf(TaskState.Cancelled) + CountOf(TaskState.Skipped);

    /// <summary>True when its dependencies let it start.</summary>
    public bool IsReady(TaskDefinition task) => Rules is not null ? MayRun(task)
        : _unmet[task.Index] == 0 || (InjectedBugs.Is(Mutant.PlansBeforeDependencies) && _unmet[task.Index] < task.DependsOn.Count);

    /// <summary>The first dependency that ended without success, or null.</summary>
    public TaskDefinition? FailedDependency(TaskDefinition task)
    {
        foreach (var dependency in task.DependsOn)
        {
            if (IsFailed(_states[dependency]) && Rules?[dependency] is null or Ending.Failed) return Definition.Tasks[dependency];
        }

        return null;
    }

    /// <summary>The workflow's state: its phase while a task is open, else the outcome.</summary>
    public WorkflowState Outcome
    {
        get
        {
            if (EndedCount < _states.Length) return Open;
            if (Rules is not null) return FlowOutcome;
            var succeeded = CountOf(TaskState.Succeeded);
            if (Phase >= WorkflowPhase.Cancelling && CountOf(TaskState.Cancelled) > 0) return WorkflowState.Cancelled;
            if (succeeded == _states.Length) return WorkflowState.Succeeded;
            return succeeded > 0 ? WorkflowState.Partial : WorkflowState.Failed;
        }
    }

    /// <summary>What the written phase makes of it while a task is open, or while an end is not to be shown yet.</summary>
    public WorkflowState Open => Phase switch
    {
        WorkflowPhase.Cancelling => WorkflowState.Cancelling,
        WorkflowPhase.RollingBack => WorkflowState.RollingBack,
        _ => WorkflowState.Running,
    };

    /// <summary>
    /// The tasks to look at: those whose state, readiness or ended attempts changed since the last call, and those touched by name;
    /// ascending. All tasks at first, and after the phase changed.
    /// </summary>
    public IEnumerable<int> TakeTouched()
    {
        var (touched, isAll) = (_touched, _isAllTouched);
        (_touched, _isAllTouched) = ([], false);
        return isAll ? Definition.TopologicalOrder : touched;
    }

    /// <summary>Has the planner look at the task.</summary>
    public void Touch(int task)
    {
        if (!_isAllTouched && task < _states.Length) _touched.Add(task);
    }

    /// <summary>Has the planner look at every task.</summary>
    public void TouchAll()
    {
        _isAllTouched = true;
        _memory?.Doubt();
    }

    /// <summary>A cell under that key was put or taken out.</summary>
    internal void OnCell(in CellKey key)
    {
        // Nearly every kind has its task there.
        if (key.Subkey.A < (ulong)_states.Length) Shown?.Forget((int)key.Subkey.A);
        switch (key.Kind)
        {
            case CellKind.Status or CellKind.Result or CellKind.AttemptEnd when key.Subkey.A < (ulong)_states.Length: Follow((int)key.Subkey.A); break;
            case CellKind.Inputs when key.Subkey.A < (ulong)_states.Length: Comparisons?.Add((int)key.Subkey.A); break;
            case CellKind.ConditionFalse or CellKind.Reopened when key.Subkey.A < (ulong)_states.Length: Follow((int)key.Subkey.A); break;
            case CellKind.Phase or CellKind.PhaseEntered or CellKind.Paused: OnPhase(); break;
            case CellKind.Event: _memory?.OnEvent(key.Subkey.A); break;
            case CellKind.Chunk: OnChunk(key.Subkey.A); break;
            default: break;
        }
    }

    private void OnChunk(ulong hash)
    {
        if (_lackingChunks is null || !_lackingChunks.Remove(hash, out var tasks)) return;
        foreach (var task in tasks) Follow(task);
    }

    // Whoever depends on a task that moved follows, and so on down the graph. Not by recursion: chains are long.
    private void Follow(int changed)
    {
        if (Rules is not null && _states[changed].IsTerminal()) ReviewConditionsOn(changed);
        Review(changed);
        DeriveAll();
    }

    private void DeriveAll()
    {
        while (_toDerive.TryPop(out var task))
        {
            var (before, after) = (_states[task], Derive(task));
            if (before != after) Move(task, before, after);
            if (!IsHandler(task)) _firstFailed = null;
            if (Comparisons is not null || Shown is not null) Tell(task, before.IsTerminal() || after.IsTerminal());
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
        var met = (after == TaskState.Succeeded ? 1 : 0) - (before == TaskState.Succeeded ? 1 : 0);
        var failed = (IsFailed(after) ? 1 : 0) - (IsFailed(before) ? 1 : 0);
        if (met == 0 && failed == 0) return;
        foreach (var dependent in _dependents.Of(task))
        {
            _unmet[dependent] -= met;
            _failed[dependent] += failed;
            if (_unmet[dependent] == 0 || met < 0) Touch(dependent);
            if (failed != 0) _toDerive.Push(dependent);
        }
    }

    private TaskState Derive(int task)
    {
        var status = _cells.StatusOf(task);
        // A success whose result has not arrived yet counts as under way: nobody may be shown it, or build on it, without.
        var isWithout = IsWithoutResult(task, status);
        if (Rules is not null)
        {
            var (state, ending) = isWithout ? (TaskState.Running, Ending.Open) : DeriveByRules(Definition.Tasks[task], status);
            Rules.Set(task, ending);
            return state;
        }

        if (isWithout) return TaskState.Running;
        if (status is { State: var written } && written.IsTerminal()) return written;
        return _failed[task] > 0 ? TaskState.Skipped : status?.State ?? TaskState.Pending;
    }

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

    private static bool IsFailed(TaskState state) => state.IsTerminal() && state != TaskState.Succeeded;
}
