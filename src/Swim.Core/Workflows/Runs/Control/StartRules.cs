using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Decides whether a task may start, must wait or is skipped, based on the outcomes of the other tasks in its workflow. It keeps counts for
/// each task, so that a finished task costs one step per dependent. It calls <paramref name="onMayHaveChanged"/> for each task whose
/// decision may have changed. Each <c>RunState</c> has one instance.
/// </summary>
internal sealed class StartRules(
    WorkflowCells cells, WorkflowDefinition definition, DependentsIndex dependents, Action<int> onMayHaveChanged)
{
    private readonly FlowOutcome[] _outcomes = new FlowOutcome[definition.Tasks.Count];

    // For each task, the outcomes of the dependencies that its start rule counts, and of the tasks whose values it refers to.
    private readonly OutcomeCounts[] _dependencyCounts = new OutcomeCounts[definition.Tasks.Count];
    private readonly OutcomeCounts[] _inputCounts = new OutcomeCounts[definition.Tasks.Count];
    private readonly OutcomeCounts[] _sectionCounts = new OutcomeCounts[(int)Section.Finally + 1];
    private readonly int _mainCount = definition.Tasks.Count(static task => task.Flow.Section == Section.Tasks);
    private readonly int _countBeforeFinally = definition.Tasks.Count(static task => task.Flow.Section < Section.Finally);

    public ElementTracker Elements { get; } = new(definition);

    /// <summary>
    /// The workflow's compensation state, or null. Tasks in <c>on_failure</c> and <c>finally</c> wait until the compensations have
    /// finished.
    /// </summary>
    public EffectTracker? Effects { get; init; }

    /// <summary>The outcomes of the main tasks, which are those outside <c>on_failure</c> and <c>finally</c>.</summary>
    public OutcomeCounts Main => _sectionCounts[(int)Section.Tasks];

    public bool HasMainEnded => Main.Ended == _mainCount;

    /// <summary>The outcome of the task with this index, as last passed to <c>Set</c>.</summary>
    public FlowOutcome this[int task] => _outcomes[task];

    /// <summary>Returns true once all tasks whose values this task refers to have finished.</summary>
    public bool AreInputsFinished(TaskDefinition task) => _inputCounts[task.Index].Ended == task.Inputs.Count;

    /// <summary>
    /// Returns <c>Succeeded</c> if the task may start, <c>Open</c> if it must wait, and otherwise the reason why it is skipped. The task's
    /// <c>when</c> condition isn't considered.
    /// </summary>
    public FlowOutcome Evaluate(TaskDefinition task)
    {
        if (EvaluatePosition(task) is not FlowOutcome.Succeeded and var positionResult) return positionResult;

        // `Watched` dependencies only have to finish, so the start rule doesn't count their outcomes.
        var ruleResult = EvaluateRule(task.Flow, _dependencyCounts[task.Index], task.DependsOn.Count - task.Flow.Watched.Count);
        return ruleResult == FlowOutcome.Succeeded && !AreInputsFinished(task) ? FlowOutcome.Open : ruleResult;
    }

    /// <summary>Records a task's outcome, and reports the tasks that the change may affect.</summary>
    public void Set(int task, FlowOutcome after)
    {
        if (_outcomes[task] is var before && before == after) return;
        _outcomes[task] = after;
        foreach (var dependent in dependents.Of(task)) UpdateDependent(definition.Tasks[dependent], task, before, after);
        Elements.OnOutcomeChanged(task, before, after);
        if (definition.Group?.IsSequential == true && task + 1 < _outcomes.Length) onMayHaveChanged(task + 1);
        var section = definition.Tasks[task].Flow.Section;
        var hadEnded = HasEnded(section);
        _sectionCounts[(int)section].Move(before, after);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                Main.Ended <= _mainCount
                    && _sectionCounts[(int)section].Ended >= _sectionCounts[(int)section].Succeeded + _sectionCounts[(int)section].Failed,
                "each task is counted with one outcome");
        }

        if (hadEnded || HasEnded(section)) ReevaluateCleanupTasks();
    }

    public void ReevaluateCleanupTasks()
    {
        for (var task = _mainCount; task < _outcomes.Length; task++) onMayHaveChanged(task);
    }

    // A skip by a condition propagates only after all dependencies have finished, because one of the others may still fail.
    private static FlowOutcome EvaluateRule(TaskFlow flow, OutcomeCounts counts, int total) => flow.Rule switch
    {
        StartRule.AllSucceeded or StartRule.NoneFailed when counts.Failed > 0 => FlowOutcome.Failed,
        StartRule.AnySucceeded when counts.Succeeded >= flow.AtLeast => FlowOutcome.Succeeded,
        StartRule.AnyFailed when counts.Failed > 0 => FlowOutcome.Succeeded,
        _ when counts.Ended < total => FlowOutcome.Open,
        StartRule.AllDone or StartRule.NoneFailed => FlowOutcome.Succeeded,
        StartRule.AllSucceeded when counts.Succeeded == total => FlowOutcome.Succeeded,
        _ => counts.Failed > 0 ? FlowOutcome.Failed : FlowOutcome.SkippedByCondition,
    };

    // Applies the order that follows from the task's position: sections run one after another, and so do the tasks of a sequential stage.
    private FlowOutcome EvaluatePosition(TaskDefinition task) => task.Flow.Section switch
    {
        Section.Tasks =>
            definition.Group is { IsSequential: true } stage && task.Index > 0
                ? EvaluatePredecessor(task.Index - 1, stage)
                : FlowOutcome.Succeeded,
        var section when !HasEnded(section - 1) => FlowOutcome.Open,
        _ when Effects?.IsBusy == true => FlowOutcome.Open,
        Section.OnFailure when Main.Failed == 0 && cells.Phase != WorkflowPhase.RollingBack => FlowOutcome.SkippedByCondition,
        Section.OnFailure when cells.Cause is not (StopCause.None or StopCause.Timeout or StopCause.Failed or StopCause.ParentGone) =>
            FlowOutcome.SkippedByCondition,
        _ => FlowOutcome.Succeeded,
    };

    private FlowOutcome EvaluatePredecessor(int task, TaskGroup stage) => _outcomes[task] switch
    {
        FlowOutcome.Open => FlowOutcome.Open,
        FlowOutcome.Failed when stage.OnPartialFailure == PartialFailure.Abort => FlowOutcome.Failed,
        _ => FlowOutcome.Succeeded,
    };

    private bool HasEnded(Section section) => section == Section.Tasks
        ? HasMainEnded
        : section == Section.OnFailure && Main.Ended + _sectionCounts[(int)section].Ended == _countBeforeFinally;

    // A dependent that continues to wait isn't reported, so it isn't derived again for each of its dependencies.
    private void UpdateDependent(TaskDefinition dependent, int task, FlowOutcome before, FlowOutcome after)
    {
        var previous = (Result: Evaluate(dependent), AreInputsFinished(dependent));
        if (!dependent.Flow.Watched.ContainsSorted(task)) _dependencyCounts[dependent.Index].Move(before, after);
        if (dependent.Inputs.ContainsSorted(task)) _inputCounts[dependent.Index].Move(before, after);
        if (previous.Result != FlowOutcome.Open || previous != (Evaluate(dependent), AreInputsFinished(dependent)))
            onMayHaveChanged(dependent.Index);
    }
}
