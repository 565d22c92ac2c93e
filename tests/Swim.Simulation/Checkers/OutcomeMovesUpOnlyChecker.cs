using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workloads;
using TaskStatus = Swim.Core.State.TaskStatus;

namespace Swim.Simulation.Checkers;

/// <summary>
/// Where an end of a task takes the place of another on a node, within a generation and a life, it succeeded and the other did not, or it was
/// committed earlier; one that gave the workflow away meanwhile begins anew. A generation ends only where the workflow asked for that. Looked at in steps.
/// A finished task therefore stays finished, and a success stays a success.
/// </summary>
internal sealed class OutcomeMovesUpOnlyChecker(Workload work) : IChecker, IObserver, IWatcher
{
    private readonly SortedDictionary<(int Node, WorkflowId Run, int Task), (WorkflowCells Life, TaskStatus Status)> _ends = [];
    private readonly Dictionary<(int Node, WorkflowId Run, int Task), int> _generations = [];
    private readonly ChangedRuns _changed = new(work);
    private readonly HashSet<(WorkflowId Run, int Task)> _retried = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "OutcomeMovesUpOnly";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell.Key.Kind == CellKind.Reopened) _retried.Add((cell.Key.Workflow, (int)cell.Key.Subkey.A));
    }

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        foreach (var (node, cells, definition) in _changed.Take(cluster)) Look(node, cells, definition);
    }

    private void Look(SimNode node, WorkflowCells cells, WorkflowDefinition definition)
    {
        for (var task = 0; task < definition.Tasks.Count; task++)
        {
            if (cells.StatusOf(task) is not { } status) continue;
            var key = (node.Index, cells.Id, task);
            if (_ends.TryGetValue(key, out var before) && ReferenceEquals(before.Life, cells)
                && Contradiction(MayReopen(definition, task) || status.IsControl
                    || _retried.Contains((cells.Id, task)), before.Status, status)
                    is { } wrong)
                _violation ??= $"task {task} of {cells.Id} {wrong} on n{node.Index}";
            if (ReferenceEquals(before.Life, cells) && status.Generation < _generations[key])
                _violation ??= $"task {task} of {cells.Id} went back to generation {status.Generation} on n{node.Index}";
            if (status.State.IsTerminal()) _ends[key] = (cells, status);
            _generations[key] = status.Generation;
        }
    }

    // A round is a generation, and so is the correction of a control task, or of one that follows a returned child.
    private static bool MayReopen(WorkflowDefinition definition, int task) =>
        definition.OnWinnerChange != WinnerChangePolicy.Accept
        || definition.Tasks[task] is { IsControl: true } or { Flow.Until: not null };

    private static string? Contradiction(bool mayReopen, TaskStatus before, TaskStatus after)
    {
        if (after.Generation != before.Generation)
            return after.Generation > before.Generation && mayReopen ? null : $"left generation {before.Generation}";
        var isUp = (IsSuccess(after), IsSuccess(before)) switch
        {
            (true, false) => true,
            (false, true) => false,
            _ => (after.Timestamp, after.Node, after.Attempt).CompareTo((before.Timestamp, before.Node, before.Attempt)) <= 0,
        };
        return after.State.IsTerminal() && isUp ? null : $"went from {before.State} at {before.Timestamp} to {after.State} at {after.Timestamp}";
    }

    private static bool IsSuccess(TaskStatus status) => status.State == TaskState.Succeeded;
}
