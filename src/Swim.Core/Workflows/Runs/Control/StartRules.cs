using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Runs.Sagas;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Runs.Control;

/// <summary>
/// Whether a task may start or is skipped, by how the others have ended. Keeps counts, so that an end costs one step for each task that
/// waits for it. <paramref name="review"/> is told of each task for which the answer may have changed.
/// </summary>
internal sealed class StartRules(WorkflowCells cells, WorkflowDefinition definition, Dependents dependents, Action<int> review)
{
    private readonly Ending[] _endings = new Ending[definition.Tasks.Count];

    // Of each task: the dependencies that its rule counts, and those that it names.
    private readonly Tally[] _counted = new Tally[definition.Tasks.Count];
    private readonly Tally[] _named = new Tally[definition.Tasks.Count];
    private readonly Tally[] _sections = new Tally[(int)Section.Finally + 1];
    private readonly int _mainCount = definition.Tasks.Count(static task => task.Flow.Section == Section.Tasks);
    private readonly int _beforeFinally = definition.Tasks.Count(static task => task.Flow.Section < Section.Finally);

    public Elements Elements { get; } = new(definition);

    /// <summary>The handlers wait for the undos.</summary>
    public EffectBook? Effects { get; init; }

    /// <summary>The tasks outside <c>on_failure</c> and <c>finally</c>.</summary>
    public Tally Main => _sections[(int)Section.Tasks];

    public bool HasMainEnded => Main.Ended == _mainCount;

    public Ending this[int task] => _endings[task];

    /// <summary>True once all tasks that it names have ended.</summary>
    public bool HasValues(TaskDefinition task) => _named[task.Index].Ended == task.Inputs.Count;

    /// <summary>Succeeded where the task may start, Open where it waits; else how it is skipped. Its condition is not looked at.</summary>
    public Ending Judge(TaskDefinition task)
    {
        if (ByPlace(task) is not Ending.Succeeded and var held) return held;
        var verdict = ByRule(task.Flow, _counted[task.Index], task.DependsOn.Count - task.Flow.Watched.Count);
        return verdict == Ending.Succeeded && !HasValues(task) ? Ending.Open : verdict;
    }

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
        if (hadEnded || HasEnded(section)) ReviewHandlers();
    }

    public void ReviewHandlers()
    {
        for (var task = _mainCount; task < _endings.Length; task++) review(task);
    }

    // A skip by a condition is passed on only when all have ended: until then it may turn out to be a failure.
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

    // A task that goes on waiting is not looked at for each of those that it waits for.
    private void Count(TaskDefinition dependent, int task, Ending before, Ending after)
    {
        var was = (Verdict: Judge(dependent), HasValues(dependent));
        if (!dependent.Flow.Watched.HasAscending(task)) _counted[dependent.Index].Move(before, after);
        if (dependent.Inputs.HasAscending(task)) _named[dependent.Index].Move(before, after);
        if (was.Verdict != Ending.Open || was != (Judge(dependent), HasValues(dependent))) review(dependent.Index);
    }
}
