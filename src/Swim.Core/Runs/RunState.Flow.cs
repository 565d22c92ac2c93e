using Swim.Core.Cells;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs;

/// <content>The states of a workflow with control flow.</content>
public sealed partial class RunState
{
    // Each handler asks for it. Null until one does, and after a change of another task.
    private int? _firstFailed;

    /// <summary>Null for a workflow without control flow.</summary>
    internal StartRules? Rules { get; }

    /// <summary>What its planner has in memory; made when it is needed.</summary>
    internal RunMemory Memory => _memory ??= new RunMemory();

    internal bool HasMemory => _memory is not null;

    /// <summary>True where the planner has tasks to look at.</summary>
    internal bool IsTouched => _isAllTouched || _touched.Count > 0;

    private WorkflowState FlowOutcome => this switch
    {
        _ when IsCutShort => _cells.Cause == StopCause.Timeout ? WorkflowState.Failed : WorkflowState.Cancelled,
        { Rules.Elements.All.Failed: 0 } => WorkflowState.Succeeded,
        _ => Rules!.Main.Succeeded > 0 ? WorkflowState.Partial : WorkflowState.Failed,
    };

    /// <summary>True where a cancel or a timeout has ended a task.</summary>
    internal bool IsCutShort => _cells.Cause is not (StopCause.None or StopCause.NotNeeded) && CountOf(TaskState.Cancelled) > 0;

    /// <summary>True where the task is to end with its workflow.</summary>
    internal bool Stops(TaskDefinition task) =>
        Phase >= WorkflowPhase.Cancelling && (task.Flow.Section == Section.Tasks || InjectedBugs.Is(Mutant.CancelEndsFinally));

    /// <summary>The task whose failure came first, outside the handlers; null for none.</summary>
    internal int? FirstFailed() => Rules!.Main.Failed == 0 ? null : _firstFailed ??= FirstFailed(isHandler: false);

    /// <summary>The same among the handlers.</summary>
    internal int? FirstFailedHandler() => FirstFailed(isHandler: true);

    /// <summary>Says that the task's condition is false for what has won by now. After a merge, that may be another key.</summary>
    internal Subkey ConditionKey(TaskDefinition task)
    {
        var hash = task.Flow.Section == Section.Tasks ? 0 : (ulong)(FirstFailed() + 1 ?? 0);
        foreach (var input in task.Inputs) hash = StableHash.Of(StaleInputs.Now(_cells, this, input).Hash, hash);
        return new Subkey((ulong)task.Index, InjectedBugs.Is(Mutant.ConditionsStayFalse) ? 0 : hash);
    }

    private int? FirstFailed(bool isHandler) => Enumerable.Range(0, _states.Length)
        .Where(task => _states[task] is TaskState.Failed or TaskState.Cancelled && IsHandler(task) == isHandler)
        .Select(static task => (int?)task).MinBy(task => _cells.StatusOf(task!.Value)!.Timestamp);

    private bool IsHandler(int task) => Definition.Tasks[task].Flow.Section != Section.Tasks;

    private bool MayRun(TaskDefinition task)
    {
        var status = _cells.StatusOf(task.Index);
        if (IsDecided(task, status)) return Rules!.HasValues(task);
        return Rules!.Judge(task) == Ending.Succeeded && (HasStarted(status) || Rules.Elements.Admits(task.Index));
    }

    private static bool HasStarted(TaskStatus? status) => status is { State: not TaskState.Pending };

    // The first claim settles the rule. But no attempt is made without a success that the task needs.
    private bool IsDecided(TaskDefinition task, TaskStatus? status) => HasStarted(status) && (status!.IsControl
        || task.Flow.Rule != StartRule.AllSucceeded || task.Flow.Section != Section.Tasks || Definition.Group?.IsSequential == true);

    private (TaskState State, Ending Ending) DeriveByRules(TaskDefinition task, TaskStatus? status) => status?.State switch
    {
        TaskState.Succeeded => (TaskState.Succeeded, Ending.Succeeded),
        TaskState.Cancelled when status.Detail.Failure.Code == FlowCodes.NotNeeded => (TaskState.Skipped, Ending.NotNeeded),
        TaskState.Failed or TaskState.Cancelled => (status.State, Ending.Failed),
        _ when IsDecided(task, status) => (status!.State, Ending.Open),
        _ => Rules!.Judge(task) switch
        {
            (Ending.Failed or Ending.Passed) and var skip => (TaskState.Skipped, skip),
            Ending.Succeeded when !HasStarted(status) && IsConditionFalse(task) => (TaskState.Skipped, Ending.Passed),
            _ => (status?.State ?? TaskState.Pending, Ending.Open),
        },
    };

    private bool IsConditionFalse(TaskDefinition task) => task.Flow.When is not null
        && _cells.OfTask(CellKind.ConditionFalse, task.Index).Any() && _cells.Find(CellKind.ConditionFalse, ConditionKey(task)) is not null;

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
        Rules?.ReviewHandlers();
        DeriveAll();
    }
}
