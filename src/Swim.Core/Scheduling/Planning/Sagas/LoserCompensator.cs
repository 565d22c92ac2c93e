using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Compensates the effects that a successful saga hasn't used: those of the calls that a workflow method has abandoned, and those of the
/// losers of a race. Such an effect moves to a saga of its own, which rolls back while the first saga is kept. The effect keeps its
/// idempotency key, and every planner derives the same facts.
/// </summary>
internal sealed class LoserCompensator(EffectWriter writer)
{
    /// <summary>Starts the rollback of the abandoned calls in a saga that is kept. The committed journal makes that irrevocable.</summary>
    public void CompensateCalls(WorkflowCells root, ulong sagaId)
    {
        foreach (var effect in PendingIn(root, sagaId).Where(effect => IsAbandoned(root, effect)))
            writer.BeginRollback(root, Move(root, effect, effect.Id.Key), StopCause.Cancelled);
    }

    /// <summary>
    /// Moves the losers of races out of a saga that is kept. <c>SagaVerdictResolver</c> then makes them due, which a merge can call off.
    /// </summary>
    public void CompensateRaces(WorkflowCells root, ulong sagaId, RaceResolver races)
    {
        foreach (var effect in PendingIn(root, sagaId))
        {
            if (races.FindLostElement(effect) is { } element) Move(root, effect, element);
        }
    }

    // The copies of the facts get new timestamps, which must give the same order of compensations.
    private static List<Effect> PendingIn(WorkflowCells root, ulong sagaId)
    {
        if (root.Effects is not { } effects || effects.Find(sagaId) is not { Counts.Pending: > 0, IsOfLosers: false } saga) return [];
        if (effects.IsDue(saga) || root.Cause == StopCause.KeepEffects || root.HasFork) return [];
        root.OwningBucket!.Budget.Spend((long)saga.Counts.Pending * TurnBudget.ItemCost);
        return [.. saga.Effects.Where(static effect => effect.Status == EffectStanding.Owed).OrderBy(static effect => effect.FirstSuccess)];
    }

    private static bool IsAbandoned(WorkflowCells root, Effect effect)
    {
        var child = root.FindRelative(effect.Source!.Workflow)?.SelfAndAncestors().FirstOrDefault(static cells => cells.IsStep);
        if (child?.ParentStep is not { IsAbandoned: true } call || child.CallerSaga.Id != effect.Id.Saga) return false;

        // A manual retry can reopen a call that was closed after the method's last call or reply, unless the method has returned.
        var journal = child.Parent!.Method!.Journal;
        return journal.CompensatesAbandoned && (journal.FinalCommand?.Kind == CommandKind.Return || call.ClosedIn <= journal.LastCallEntry);
    }

    // These cells share a log record. The waiver keeps a later rollback of the first saga from compensating the effect again.
    private ulong Move(WorkflowCells root, Effect effect, ulong group)
    {
        var moved = effect.Id.MovedTo(group);
        foreach (var attempt in effect.Attempts) writer.Write(root, moved, attempt with { SagaChild = default });
        writer.Write(root, effect.Id, new UndoFact(EffectFactKind.Waived, effect.Covers, effect.UndoNumber));
        return moved.Saga;
    }
}
