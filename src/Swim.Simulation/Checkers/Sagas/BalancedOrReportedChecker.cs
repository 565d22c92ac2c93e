using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Simulation.Faults;
using Swim.Simulation.Sagas;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers.Sagas;

/// <summary>
/// In the end, no saga that has succeeded has a refund. Each charge of one that has not is refunded, or its workflow shows why not.
/// </summary>
internal sealed class BalancedOrReportedChecker(Workload work, Bank bank) : IChecker
{
    /// <inheritdoc/>
    public string Name => "BalancedOrReported";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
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

    // By its tasks alone: true where it has succeeded, null for an element that the workflow does not follow.
    private static bool? HasSucceeded(Payment payment, WorkflowCells root)
    {
        var saga = root.Tree().FirstOrDefault(cells => (cells.Lineage?.Saga ?? 0) == payment.Saga);
        return saga is null
            ? null : saga.Phase != WorkflowPhase.RollingBack && Owners.StateOf(saga).Rules.Main is { Failed: 0, NotNeeded: 0 };
    }

    private string? Judge(Payment payment, WorkflowCells root, WorkflowView view)
    {
        var hasSucceeded = HasSucceeded(payment, root);
        if (payment.Refunds.Count > 0)
            return hasSucceeded == true && !IsRefundLost(payment) ? $"{payment} was refunded, and its saga has succeeded" : null;
        if (hasSucceeded == true || (root.Cause == StopCause.KeepEffects && Use(Excuse.EffectsKept, payment))) return null;
        // An element that nothing follows stays if it has succeeded.
        if (hasSucceeded is null && root.Cause != StopCause.RolledBack && HasEverSucceeded(payment, root)
            && Use(Excuse.ElementStays, payment)) return null;
        var shown = view.Facts?.Rollback?.Effects.FirstOrDefault(effect => effect.Key == payment.Key);
        // The success of an attempt may be lost with its executor.
        var isUnknown = !payment.HasSucceeded || work.Cluster.Faults.Exists(static fault => fault is not CutFault and not MendFault);
        var isExcused = shown?.Standing switch
        {
            EffectStanding.Failed => Use(Excuse.UndoFailed, payment),
            EffectStanding.Waived => Use(Excuse.UndoWaived, payment),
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
        payment.ChargeTicks.All(charge => DiskLosses.Of(work.Cluster).WasLostSince(charge.Key, charge.Value))
        && Use(Excuse.EffectLostWithDisk, payment);

    private bool IsRefundLost(Payment payment) =>
        DiskLosses.Of(work.Cluster).AnySince(payment.RefundTicks) && Use(Excuse.EffectLostWithDisk, payment);

    private bool Use(Excuse excuse, Payment payment) => work.Cluster.Excuses.Use(excuse, payment.Key);

    private static bool HasEverSucceeded(Payment payment, WorkflowCells root) => root.Home!.Workflows.Any(cells =>
        cells.Lineage is { SagaChild: var child, Covers: 0 } lineage && lineage.Saga == payment.Saga && child == default
        && cells.Definition is not null && Owners.StateOf(cells) is { Outcome: WorkflowState.Succeeded, Rules.Main.NotNeeded: 0 });
}
