using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Evidence;
using Swim.Simulation.Nodes;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers.Sagas;

/// <summary>
/// In the end, a saga that has succeeded has refunds only for the losers of its races. Their charges, and those of a saga that has not
/// succeeded, are refunded, or the workflow shows why not. A saga that is deleted before the end is checked just before that.
/// </summary>
internal sealed class BalancedOrReportedChecker(Workload work, Bank bank) : IChecker
{
    // Without faults, the result of an attempt is stored on two disks within this time.
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(1);

    private string? _violation;

    /// <inheritdoc/>
    public string Name => "BalancedOrReported";

    /// <inheritdoc/>
    public bool IsEventual => _violation is null;

    private FaultEvidence Evidence => work.Cluster.Evidence;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        if (_violation is not null) return _violation;
        if (cluster.Workers.Exists(static worker => worker.IsBusy)) return "a handler still runs";
        foreach (var payments in bank.Payments.Values.GroupBy(static payment => payment.Run))
        {
            var owner = cluster.Owners.Of(payments.Key).FirstOrDefault(static node => node.IsUp)?.Replica;
            if (owner?.Peek(payments.Key) is not { } view || owner.Find(payments.Key) is not { } root) continue;
            if (!view.State.IsTerminal()) return $"{view.Id} is {view.State}";
            if (payments.Select(payment => Judge(payment, root, view)).FirstOrDefault(static wrong => wrong is not null) is { } found)
                return found;
        }

        return null;
    }

    public void OnDeleting(SimNode node, WorkflowCells root)
    {
        foreach (var payment in bank.Payments.Values.Where(payment => payment.Run == root.Id))
            _violation ??= Judge(payment, root, node.Replica!.Peek(root.Id)!);
    }

    // By its tasks alone: true where it has succeeded, null for an element that the workflow does not follow.
    private static bool? HasSucceeded(Payment payment, WorkflowCells root)
    {
        var saga = root.Tree().FirstOrDefault(cells => (cells.Lineage?.Saga ?? 0) == payment.Saga);
        return saga is null ? null : saga.Phase != WorkflowPhase.RollingBack && Owners.StateOf(saga).Rules.Main is { Failed: 0 } main
            && (main.NotNeeded == 0 || saga.IsStoppedAfterSuccess);
    }

    // True if each attempt was in an element that has never won its race, although another has.
    private static bool HasLost(Payment payment, WorkflowCells root) => payment.Attempts.TrueForAll(attempt =>
    {
        var task = attempt.Task;
        for (var race = root.FindRelative(attempt.Workflow); race?.Lineage is { } lineage; (race, task) = (race.Parent, lineage.Task))
        {
            var (id, element) = (race.Id, task / race.Definition!.TasksPerElement);
            var winners = root.OfKind(CellKind.RaceWinner).Where(cell => cell.Key.Subkey.B == id.Content).ToList();
            if (winners.Count > 0 && !winners.Exists(cell => cell.Key.Subkey.C == (ulong)element)) return true;
        }

        return false;
    });

    // True if one side of a partition has skipped the charge, and the merge has stopped a task that follows it.
    private static bool IsKnownOfStoppedBranch(Payment payment, WorkflowCells root) => payment.Attempts.Exists(attempt =>
        root.FindRelative(attempt.Workflow) is { IsStoppedAfterSuccess: true } cells && cells.WinnerOf(attempt.Task) is not null
        && cells.OfTask(CellKind.ConditionFalse, attempt.Task).Any()
        && root.Effects!.Find(new EffectId(payment.Saga, payment.Key)) is { HasSucceeded: true, IsWaived: false }
        && cells.Definition!.Tasks.Any(task =>
            task.DependsOn.Contains(attempt.Task) && cells.StatusOf(task.Index)?.Detail.Failure.Code == FlowCodes.NotNeeded));

    private string? Judge(Payment payment, WorkflowCells root, WorkflowView view)
    {
        var hasSucceeded = HasSucceeded(payment, root);
        var shown = view.Facts?.Rollback?.Effects.FirstOrDefault(effect => effect.Key == payment.Key);

        // A loser whose outcome is unknown is like any task whose failure the saga has tolerated.
        var isKnown = payment.IsUndoneIfUnknown
            || payment.Successes.Exists(success => !Evidence.WasDisrupted(success.Attempt, success.At + ReportTime));
        if (hasSucceeded != false && (isKnown || shown is not null) && HasLost(payment, root)) hasSucceeded = false;
        if (payment.Refunds.Count > 0)
        {
            // One side of a partition can compensate the winner of the other, which must then be reported.
            var wrong = hasSucceeded == true && shown?.Code != RollbackView.StrayCode ? "and its saga has succeeded"
                : shown is null ? $"which {view.Id} doesn't show" : null;
            return wrong is null || IsRefundLost(payment) ? null : $"{payment} was refunded, {wrong}";
        }

        if (shown?.Standing == EffectStanding.Undone) return $"{payment} is shown as undone, but was not refunded";
        var isKept = root.Cause == StopCause.KeepEffects && Evidence.Requests.WasSent<KeepEffectsCommand>(root.Id);
        if (hasSucceeded == true && shown is null && IsKnownOfStoppedBranch(payment, root))
            return $"{payment} belongs to a branch that was stopped, and {view.Id} doesn't show it";
        if (hasSucceeded == true || (isKept && Use(Excuse.EffectsKept, payment))) return null;
        // An element that nothing follows stays if it has succeeded.
        if (hasSucceeded is null && root.Cause != StopCause.RolledBack && HasEverSucceeded(payment, root)
            && Use(Excuse.ElementStays, payment)) return null;

        // The success of an attempt may be lost with its executor.
        var isUnknown = payment.Successes.TrueForAll(success => Evidence.WasDisrupted(success.Attempt, success.At + ReportTime));
        var isExcused = shown?.Standing switch
        {
            EffectStanding.Failed => !payment.IsOnWorker && Use(Excuse.UndoFailed, payment),
            EffectStanding.Waived => Evidence.Requests.WasSent<WaiveCommand>(root.Id) && Use(Excuse.UndoWaived, payment),
            EffectStanding.Owed => view.Facts!.Rollback!.Failed > 0 && Use(Excuse.UndoHeldBack, payment),
            // Where the undo also runs for an unknown effect, it must have run.
            EffectStanding.Unknown => isUnknown && (!payment.IsUndoneIfUnknown || bank.WasAskedFor(payment.Key))
                && Use(Excuse.EffectUnknown, payment),
            null => payment.IsOfDeletedSuccess || IsChargeLost(payment),
            _ => false,
        };
        return isExcused
            ? null : $"{payment} stays although {view.Id} is {view.State}, and is shown as {shown?.Standing.ToString() ?? "nothing"}";
    }

    private bool IsChargeLost(Payment payment) =>
        payment.Attempts.TrueForAll(attempt => Evidence.Writes.ClaimOf(attempt)?.IsLost == true) && Use(Excuse.EffectLostWithDisk, payment);

    private bool IsRefundLost(Payment payment) =>
        Evidence.Writes.OfRun(payment.Run).Any(write => write is { Kind: CellKind.Effect, IsLost: true } && IsAbout(write, payment))
        && Use(Excuse.EffectLostWithDisk, payment);

    private static bool IsAbout(TrackedWrite effect, Payment payment) => effect.Cell.Key.Subkey.B == payment.Key;

    private bool Use(Excuse excuse, Payment payment) => work.Cluster.Excuses.Use(excuse, payment.Key);

    private static bool HasEverSucceeded(Payment payment, WorkflowCells root) => root.OwningBucket!.Workflows.Any(cells =>
        cells.Lineage is { SagaChild: var child, Covers: 0 } lineage && lineage.Saga == payment.Saga && child == default
        && cells.Definition is not null && Owners.StateOf(cells) is { Outcome: WorkflowState.Succeeded, Rules.Main.NotNeeded: 0 });
}
