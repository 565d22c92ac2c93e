using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A finished workflow that a client was shown is the one that stands after the heal: its state and output, and those of each task. A
/// retry by hand may change it. So may a merge, but only after a fault that lets two nodes decide differently, and only if it is reported.
/// </summary>
internal sealed class FinalAnswersStayChecker(Workload work) : IChecker
{
    /// <inheritdoc/>
    public string Name => "FinalAnswersStay";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <summary>The disruptions that let two nodes decide differently.</summary>
    /// <remarks>A frozen node is taken for dead, and its tasks run again. That matters only if two attempts can end differently.</remarks>
    public Disruption MergeCauses { get; init; } = Disruption.AnyFault & ~(Disruption.Latency | Disruption.RingChange)
        & ~(work.ResultsDependOnExecutor ? Disruption.None : Disruption.Stall);

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => FindChange(work.Seen.Select(static seen => seen.View));

    /// <summary>The first of these answers that does not stand and has no excuse, in words; null for none.</summary>
    public string? FindChange(IEnumerable<WorkflowView> answers)
    {
        var acked = work.Acked.Select(static submission => submission.Id).ToHashSet();
        foreach (var shown in answers.Where(view => view.State.IsTerminal() && acked.Contains(view.Id)).GroupBy(static view => view.Id))
        {
            var owner = work.Cluster.Owners.Of(shown.Key).FirstOrDefault(static node => node.IsUp)?.Replica;
            if (owner?.Peek(shown.Key) is not { } stands) continue;
            var cells = owner.Find(shown.Key)!;
            var mayMerge = work.Cluster.Evidence.WasDisrupted(shown.Key, MergeCauses);
            var change = shown.Select(view => Compare(view, stands, cells, mayMerge) is { } wrong && !MayBeLost(view) ? wrong : null)
                .FirstOrDefault(static wrong => wrong is not null);
            if (change is not null) return change;
        }

        return null;
    }

    private bool MayBeLost(WorkflowView shown) => shown.Durable < AckLevel.K
        && work.Cluster.Evidence.LostWrites(shown.Id)
        && work.Cluster.Excuses.Use(Excuse.EffectLostWithDisk, shown.Id);

    private string? Compare(WorkflowView shown, WorkflowView stands, WorkflowCells cells, bool mayMerge)
    {
        var (excuses, keys) = (work.Cluster.Excuses, work.Cluster.Evidence.Keys);
        var hasLostKey = mayMerge && stands.SupersededBy is not null;
        var changed = Enumerable.Range(0, shown.Tasks.Count).Where(task => EndOf(shown.Tasks[task]) != EndOf(stands.Tasks[task])).ToList();
        foreach (var task in changed)
        {
            var (before, after) = (shown.Tasks[task], stands.Tasks[task]);
            var subject = (stands.Id, task);
            if (IsExplained(shown, stands, cells, task, mayMerge: false) && excuses.Use(Excuse.RetryChangedAnswer, subject)) continue;
            if (IsExplained(shown, stands, cells, task, mayMerge) && excuses.Use(Excuse.MergeChangedAnswer, subject)) continue;
            if (hasLostKey && (IsStopped(before) || IsStopped(after)) && keys.ExcusesLoss(stands.Id)) continue;
            if (mayMerge && IsRestampedFailureCancelled(before, after, stands.Id, task) && excuses.Use(Excuse.MergeOnlyLogged, subject))
                continue;
            return $"{before.Id} of {stands.Id} was shown to a client as {EndOf(before)} ({before.Failure?.Code}) and is {EndOf(after)}";
        }

        if (changed.Count > 0 || EndOf(shown) == EndOf(stands)) return null;
        if (ExcuseOfRollback(shown, stands, cells, mayMerge) is { } excuse && excuses.Use(excuse, stands.Id)) return null;
        var hasCancelWon = mayMerge && stands.State == WorkflowState.Cancelled && shown.Tasks.Any(IsStopped);
        if (hasCancelWon && excuses.Use(Excuse.CancelWins, stands.Id)) return null;
        if (HasRetryLiftedStop(shown, stands, cells) && excuses.Use(Excuse.RetryChangedAnswer, stands.Id)) return null;
        return hasLostKey && keys.ExcusesLoss(stands.Id) ? null
            : $"{stands.Id} was shown to a client as {EndOf(shown)} and is {EndOf(stands)}, though no task has changed";
    }

    // An owner whose timestamps are in the future logs a replaced failure, but can't store it for the merge report before it is stopped.
    private bool IsRestampedFailureCancelled(TaskView before, TaskView after, WorkflowId workflow, int task) =>
        (before.State, after.State) is (TaskState.Failed, TaskState.Cancelled) && work.Cluster.Evidence.Writes.Of(workflow).Any(write =>
            write is { WasLoggedAsReplaced: true, WasRestamped: true } && write.Cell.Key.Subkey.A == (ulong)task);

    private Excuse? ExcuseOfRollback(WorkflowView shown, WorkflowView stands, WorkflowCells cells, bool mayMerge)
    {
        var isByHand = cells.Cause == StopCause.RolledBack
            || cells.OfKind(CellKind.RollbackBegun).Any(static cell => cell.Key.Subkey.B == (ulong)StopCause.RolledBack);
        if (isByHand) return Excuse.RolledBackByHand;
        if (shown.Facts?.Rollback is { Failed: > 0 } && stands.Facts?.Rollback is { Failed: 0 }) return Excuse.UndoSettledByHand;
        return mayMerge && stands.Facts?.Rollback is not null && !WasRolledBackByMinority(stands.Id) ? Excuse.RollbackWins : null;
    }

    // A majority's rollback still wins over a minority's success, and so does any rollback where quorum checks don't apply.
    private bool WasRolledBackByMinority(WorkflowId run)
    {
        var evidence = work.Cluster.Evidence;
        var rollbacks = evidence.Writes.Of(run).Where(static write => write.Kind == CellKind.RollbackBegun
            || write.Cell.Key is { Kind: CellKind.PhaseEntered, Subkey.B: (ulong)WorkflowPhase.RollingBack }).ToList();

        // With two owners, only the first compensation waits, and not even that after the other owner has shut down gracefully.
        var hasCompensatedWithoutQuorum = rollbacks.Exists(static write => write.Kind == CellKind.RollbackBegun)
            && !rollbacks.Exists(static write => write.HadQuorumOfOne);
        return rollbacks.Count > 0 && rollbacks.TrueForAll(evidence.Quorums.WasAlone)
            && (evidence.Quorums.Covers(run) || (hasCompensatedWithoutQuorum && evidence.Quorums.Covers(run, ownersMin: 2)));
    }

    // The same cancelled tasks make a workflow CANCELLED after a cancel, and FAILED if it is retried and then times out. Likewise, a
    // retry ends an order to keep the effects, so the same failure can now be rolled back.
    private static bool HasRetryLiftedStop(WorkflowView shown, WorkflowView stands, WorkflowCells cells) =>
        shown.State != stands.State && stands.State is WorkflowState.Cancelled or WorkflowState.Failed or WorkflowState.Partial
        && (shown.Tasks.Any(static task => task.State == TaskState.Cancelled) || stands.Facts?.Rollback is not null)
        && Enumerable.Range(0, shown.Tasks.Count).Any(task => IsRetriedSince(shown, cells, task));

    private static bool IsRetriedSince(WorkflowView shown, WorkflowCells cells, int task) =>
        cells.OfTask(CellKind.Reopened, task).Any(cell => (int)cell.Key.Subkey.B > shown.Tasks[task].Generation);

    private static bool IsStopped(TaskView task) => task.State is TaskState.Cancelled or TaskState.Skipped;

    private static string EndOf(TaskView task) => $"{task.State} {Encoding.UTF8.GetString(task.Output.Span)}";

    private static string EndOf(WorkflowView workflow) => $"{workflow.State} {Encoding.UTF8.GetString(workflow.Output.Span)}";

    // A skip, and what 'on_winner_change' makes of a retry by hand, may follow from a task before it.
    private static bool IsExplained(WorkflowView shown, WorkflowView stands, WorkflowCells cells, int task, bool mayMerge)
    {
        var (before, after) = (shown.Tasks[task], stands.Tasks[task]);
        if (HasCause(task)) return true;
        var causes = Before(cells.Definition!, task);
        return before.State == TaskState.Skipped || after.State == TaskState.Skipped
            ? causes.Any(HasCause)
            : after.Generation > before.Generation && cells.Run!.InputChecks is not null && causes.Any(IsRetried);

        bool HasCause(int one) => IsRetried(one) || (mayMerge && IsReported(stands, one));

        // Who retries by hand asks for another end.
        bool IsRetried(int one) => IsRetriedSince(shown, cells, one);
    }

    private static bool IsReported(WorkflowView stands, int task) => stands.Merges is { } merges && stands.Tasks[task].Id is var id
        && (merges.Tasks.Any(merge => merge.Task == id) || merges.Consumers.Any(consumer => consumer.Task == id));

    private static HashSet<int> Before(WorkflowDefinition definition, int task)
    {
        var earlier = definition.Tasks.Where(other => other.Flow.Section < definition.Tasks[task].Flow.Section);
        HashSet<int> found = [task, .. earlier.Select(static other => other.Index)];
        foreach (var other in definition.TopologicalOrder.Reverse().Where(found.Contains))
            found.UnionWith(definition.Tasks[other].DependsOn);
        return found;
    }
}
