using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Finds the tasks in branches that only one side of a partition has taken, and that the workflow may not have needed. An instance caches
/// what it reads, so use it for one planning pass only.
/// </summary>
internal sealed class SplitBranches(WorkflowCells root)
{
    private readonly Dictionary<WorkflowId, HashSet<int>> _tasksByWorkflow = [];

    /// <summary>Returns true if the workflow was stopped after its success, or has started a task whose condition was once false.</summary>
    public static bool MayBeIn(WorkflowCells cells) => cells.IsStoppedAfterSuccess || (cells.MayHave(CellKind.ConditionFalse)
        && cells.OfKind(CellKind.ConditionFalse).Any(cell => cells.StatusOf((int)cell.Key.Subkey.A) is not null));

    /// <summary>Returns true if the attempt's task, or a task that contains it, is in such a branch.</summary>
    public bool Contains(AttemptFact attempt)
    {
        var task = attempt.Task;
        for (var cells = root.FindRelative(attempt.Workflow); cells is not null; cells = cells.Parent)
        {
            if (!_tasksByWorkflow.TryGetValue(cells.Id, out var tasks)) _tasksByWorkflow[cells.Id] = tasks = TasksIn(cells);
            if (tasks.Contains(task)) return true;
            task = cells.Lineage?.Task ?? 0;
        }

        return false;
    }

    private static HashSet<int> TasksIn(WorkflowCells cells)
    {
        if (!MayBeIn(cells) || cells.Run is not { Rules.HasMainEnded: true } run) return [];
        var tasks = run.Definition.Tasks;
        cells.OwningBucket!.Budget.Spend((long)tasks.Count * TurnBudget.ItemCost);
        var dependents = tasks.SelectMany(static task => task.DependsOn, static (task, before) => (Before: before, After: task.Index))
            .ToLookup(static edge => edge.Before, static edge => edge.After);

        // The tasks between a condition that was false on one side, and a task that was stopped as not needed.
        var branch = Reach(WasSkipped, task => dependents[task]);
        branch.IntersectWith(Reach(IsStopped, task => tasks[task].DependsOn));

        // A branch that has finished ends where a start rule accepts a skipped task.
        branch.UnionWith(Reach(IsUnwanted, task => dependents[task].Where(after => tasks[after].Flow.Rule == StartRule.AllSucceeded)));
        return branch;

        bool WasSkipped(int task) => cells.OfTask(CellKind.ConditionFalse, task).Any();

        bool IsStopped(int task) => cells.IsStoppedAfterSuccess && cells.StatusOf(task)?.Detail.Failure.Code == FlowCodes.NotNeeded;

        // The condition is false for the merged results, or the majority may have reported a success without the task.
        bool IsUnwanted(int task) =>
            run.IsConditionFalse(tasks[task]) || (cells is { IsSuccessConfirmed: true, HasRetries: false } && WasSkipped(task));

        HashSet<int> Reach(Func<int, bool> isStart, Func<int, IEnumerable<int>> next)
        {
            var reached = Enumerable.Range(0, tasks.Count).Where(isStart).ToHashSet();
            for (var open = new Stack<int>(reached); open.TryPop(out var task);)
            {
                foreach (var other in next(task).Where(reached.Add)) open.Push(other);
            }

            return reached;
        }
    }
}
