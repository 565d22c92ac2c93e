using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Decides whether a task may start, must wait or is skipped, based on the outcomes of the other tasks in its workflow. It keeps counts for
/// each task, so that a finished task costs one step per dependent. It calls <paramref name="review"/> for each task whose decision may
/// have changed. Each <c>RunState</c> has one instance.
/// </summary>
internal sealed class StartRules(WorkflowCells cells, WorkflowDefinition definition, Dependents dependents, Action<int> review)
{
    private readonly Ending[] _endings = new Ending[definition.Tasks.Count];

    // For each task, the outcomes of the dependencies that its start rule counts, and of the tasks whose values it refers to.
    private readonly Tally[] _counted = new Tally[definition.Tasks.Count];
    private readonly Tally[] _named = new Tally[definition.Tasks.Count];
    private readonly Tally[] _sections = new Tally[(int)Section.Finally + 1];
    private readonly int _mainCount = definition.Tasks.Count(static task => task.Flow.Section == Section.Tasks);
    private readonly int _beforeFinally = definition.Tasks.Count(static task => task.Flow.Section < Section.Finally);

    public Elements Elements { get; } = new(definition);

    /// <summary>
    /// The workflow's compensation state, or null. Tasks in <c>on_failure</c> and <c>finally</c> wait until the compensations have
    /// finished.
    /// </summary>
    public EffectBook? Effects { get; init; }

    /// <summary>The outcomes of the main tasks, which are those outside <c>on_failure</c> and <c>finally</c>.</summary>
    public Tally Main => _sections[(int)Section.Tasks];

    public bool HasMainEnded => Main.Ended == _mainCount;

    public Ending this[int task] => _endings[task];

    /// <summary>Returns true once all tasks whose values this task refers to have finished.</summary>
    public bool HasValues(TaskDefinition task) => _named[task.Index].Ended == task.Inputs.Count;

    /// <summary>
    /// Returns <c>Succeeded</c> if the task may start, <c>Open</c> if it must wait, and otherwise the reason why it is skipped. The task's
    /// <c>when</c> condition isn't considered.
    /// </summary>
    public Ending Judge(TaskDefinition task)
    {
        if (ByPlace(task) is not Ending.Succeeded and var held) return held;
        var verdict = ByRule(task.Flow, _counted[task.Index], task.DependsOn.Count - task.Flow.Watched.Count);
        return verdict == Ending.Succeeded && !HasValues(task) ? Ending.Open : verdict;
    }

    /// <summary>Records a task's outcome, and reports the tasks that the change may affect.</summary>
    public void Set(int task, Ending after)
    {
        if (_endings[task] is var before && before == after) return;
        _endings[task] = after;
        foreach (var dependent in dependents.Of(task)) Count(definition.Tasks[dependent], task, before, after);
        Elements.Move(task, before, after);
        if (definition.Group?.IsSequential == true && task + 1 < _endings.Length) review(task + 1);
        var section = definition.Tasks[task].Flow.Section;
        var hadEnded = HasEnded(section);
        _sections[(int)section].Move(before, after);
        if (Assertions.Enabled)
        {
            Assertions.Check(
                Main.Ended <= _mainCount && _sections[(int)section].Ended >= _sections[(int)section].Succeeded + _sections[(int)section].Failed,
                "each task is counted with one outcome");
        }
        if (hadEnded || HasEnded(section)) ReviewHandlers();
    }

    public void ReviewHandlers()
    {
        for (var task = _mainCount; task < _endings.Length; task++) review(task);
    }

    // A skip by a condition propagates only after all dependencies have finished, because one of the others may still fail.
    private static Ending ByRule(TaskFlow flow, Tally tally, int total) => flow.Rule switch
    {
        StartRule.AllSucceeded or StartRule.NoneFailed when tally.Failed > 0 => Ending.Failed,
        StartRule.AnySucceeded when tally.Succeeded >= flow.AtLeast => Ending.Succeeded,
        StartRule.AnyFailed when tally.Failed > 0 => Ending.Succeeded,
        _ when tally.Ended < total => Ending.Open,
        StartRule.AllDone or StartRule.NoneFailed => Ending.Succeeded,
        StartRule.AllSucceeded when tally.Succeeded == total => Ending.Succeeded,
        _ => tally.Failed > 0 ? Ending.Failed : Ending.Passed,
    };

    // Applies the order that follows from the task's position: sections run one after another, and so do the tasks of a sequential stage.
    private Ending ByPlace(TaskDefinition task) => task.Flow.Section switch
    {
        Section.Tasks =>
            definition.Group is { IsSequential: true } stage && task.Index > 0 ? After(task.Index - 1, stage) : Ending.Succeeded,
        var section when !HasEnded(section - 1) => Ending.Open,
        _ when Effects?.IsBusy == true => Ending.Open,
        Section.OnFailure when Main.Failed == 0 && cells.Phase != WorkflowPhase.RollingBack => Ending.Passed,
        Section.OnFailure when cells.Cause is not (StopCause.None or StopCause.Timeout or StopCause.Failed or StopCause.ParentGone) =>
            Ending.Passed,
        _ => Ending.Succeeded,
    };

    private Ending After(int task, TaskGroup stage) => _endings[task] switch
    {
        Ending.Open => Ending.Open,
        Ending.Failed when stage.OnPartialFailure == PartialFailure.Abort => Ending.Failed,
        _ => Ending.Succeeded,
    };

    private bool HasEnded(Section section) => section == Section.Tasks
        ? HasMainEnded
        : section == Section.OnFailure && Main.Ended + _sections[(int)section].Ended == _beforeFinally;

    // A dependent that continues to wait isn't reported, so it isn't derived again for each of its dependencies.
    private void Count(TaskDefinition dependent, int task, Ending before, Ending after)
    {
        var was = (Verdict: Judge(dependent), HasValues(dependent));
        if (!dependent.Flow.Watched.HasAscending(task)) _counted[dependent.Index].Move(before, after);
        if (dependent.Inputs.HasAscending(task)) _named[dependent.Index].Move(before, after);
        if (was.Verdict != Ending.Open || was != (Judge(dependent), HasValues(dependent))) review(dependent.Index);
    }
}
