using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A task that may run at most once begins again only after an attempt that said itself that it failed. For scenarios in which nothing is cut: each side of a cut
/// may run what the other has not heard of.
/// </summary>
internal sealed class AtMostOnceChecker(Workload work) : IChecker, IObserver
{
    private readonly Dictionary<WorkflowId, WorkflowDefinition> _definitions = [];
    private readonly SortedDictionary<(WorkflowId Run, int Task, int Generation), int> _mayRun = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "AtMostOnceRunsOnce";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task)
    {
        if (!IsAtMostOnce(task)) return;
        var left = _mayRun.GetValueOrDefault(KeyOf(task), 1) - 1;
        _mayRun[KeyOf(task)] = left;
        if (left < 0) _violation ??= $"n{node} began {task.TaskName} of {task.Attempt.Workflow} as attempt {task.Attempt.Attempt}, which another one had begun";
    }

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
        if (outcome.Kind == AttemptOutcomeKind.Failed && IsAtMostOnce(task)) _mayRun[KeyOf(task)]++;
    }

    private static (WorkflowId, int, int) KeyOf(StartTask task) => (task.Attempt.Workflow, task.Attempt.Task, task.Attempt.Generation);

    private bool IsAtMostOnce(StartTask task)
    {
        var run = task.Attempt.Workflow;
        if (work.Find(run) is not { } expected) return false;
        if (!_definitions.TryGetValue(run, out var definition)) _definitions[run] = definition = WorkflowReader.FromCanonical(expected.Definition).Definition!;
        return definition.Tasks[task.Attempt.Task].AtMostOnce;
    }
}
