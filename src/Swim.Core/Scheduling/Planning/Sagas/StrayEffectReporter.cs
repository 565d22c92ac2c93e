using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Marks the effects about which the two sides of a partition disagree, although the saga has succeeded. Either side may have used such an
/// effect, so only an operator can tell whether to compensate it, or to repeat it. <c>StrayMarks</c> lists the marks until they are waived.
/// </summary>
internal sealed class StrayEffectReporter(CellStore store, RunWriter writes)
{
    /// <summary>Examines a saga of a top-level workflow whose main tasks have finished.</summary>
    public void Report(WorkflowCells root, Saga saga, SagaVerdictResolver verdicts)
    {
        var effects = root.Effects!;
        var owner = saga.Id == Saga.Whole ? root : verdicts.DecidingChildOf(saga);
        var stopped = owner is { IsStoppedAfterSuccess: true, IsOpen: false } ? owner : null;
        if (stopped is null && !RaceResolver.HasRaces(root)) return;
        if (effects.IsWholeDue || !store.System.Level.IsActive(ClusterVersion.V7)) return;
        var isDue = effects.IsDue(saga);
        var branch = stopped is null ? [] : StoppedBranchOf(stopped);
        foreach (var effect in saga.Effects)
        {
            store.Budget.Spend(TurnBudget.ItemCost);
            var isKept = !isDue && effect is { HasSucceeded: true, Status: EffectStanding.Owed };
            if (IsCompensatedWinner(root, saga, effect, verdicts.Races)) Mark(root, effect, StrayReason.CompensatedWinner);
            else if (isKept && verdicts.Races.IsReplacedWinner(effect)) Mark(root, effect, StrayReason.ReplacedWinner);
            else if (isKept && branch.Contains(TaskIn(stopped, root, effect.Source!))) Mark(root, effect, StrayReason.StoppedBranch);
        }
    }

    // The rollback of an abandoned call has another cause. Attempts that arrive after the move are recorded in the first saga.
    private static bool IsCompensatedWinner(WorkflowCells root, Saga saga, Effect moved, RaceResolver races) =>
        saga is { IsOfLosers: true, RollbackCause: StopCause.Failed } && (moved.HasSucceeded || moved.HasUndoSucceeded)
        && root.FindRelative(moved.Source!.Workflow) is { } cells && root.Effects!.Find(cells.SagaId) is { } origin
        && !root.Effects!.IsDue(origin) && races.HasWon(origin.Find(moved.Id.Key) ?? moved);

    // Returns the tasks that lie between a condition that was false on one side, and a task that was stopped as not needed.
    private static HashSet<int> StoppedBranchOf(WorkflowCells cells)
    {
        var tasks = cells.Definition!.Tasks;
        var dependents = tasks.SelectMany(static task => task.DependsOn, static (task, before) => (Before: before, After: task.Index))
            .ToLookup(static edge => edge.Before, static edge => edge.After);
        var branch = Reach(task => cells.OfTask(CellKind.ConditionFalse, task).Any(), task => dependents[task]);
        branch.IntersectWith(Reach(IsStopped, task => tasks[task].DependsOn));
        return branch;

        bool IsStopped(int task) => cells.StatusOf(task)?.Detail.Failure.Code == FlowCodes.NotNeeded;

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

    // Returns the task of the ancestor within which the attempt ran, or -1.
    private static int TaskIn(WorkflowCells? ancestor, WorkflowCells root, AttemptFact attempt)
    {
        var (cells, task) = (root.FindRelative(attempt.Workflow), attempt.Task);
        while (cells != ancestor && cells?.Lineage is { } lineage) (cells, task) = (cells.Parent, lineage.Task);
        return cells == ancestor ? task : -1;
    }

    private void Mark(WorkflowCells root, Effect effect, StrayReason reason)
    {
        var key = StrayMarks.KeyOf(root, effect, reason);
        if (root.Find(key.Kind, key.Subkey) is null) writes.Write(key, CellPayloads.Empty);
    }
}
