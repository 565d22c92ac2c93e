using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Compensates the calls that succeeded although their workflow method had stopped waiting for them, such as the loser of a race. The saga
/// of such a call is kept, so its effect moves to a saga of its own, which rolls back at once. The effect keeps its idempotency key, and
/// every planner derives the same facts from the committed journal.
/// </summary>
internal sealed class AbandonedCallCompensator(EffectWriter writer)
{
    /// <summary>Starts the rollback of the abandoned calls in a saga that is kept.</summary>
    public void Compensate(WorkflowCells root, ulong sagaId)
    {
        if (root.Effects is not { } effects || effects.Find(sagaId) is not { Counts.Pending: > 0 } saga) return;
        if (effects.IsDue(saga) || root.Cause == StopCause.KeepEffects || root.HasFork) return;
        root.OwningBucket!.Budget.Spend((long)saga.Counts.Pending * TurnBudget.ItemCost);
        foreach (var effect in saga.Effects.Where(effect => IsAbandoned(root, effect)).ToList())
        {
            // These cells share a log record. The waiver keeps a later rollback of the first saga from compensating the effect again.
            var moved = effect.Id.AsAbandoned;
            writer.BeginRollback(root, moved.Saga, StopCause.Cancelled);
            foreach (var success in effect.Attempts.Where(static fact => fact.Kind == EffectFactKind.Succeeded))
                writer.Write(root, moved, success with { SagaChild = default });
            writer.Write(root, effect.Id, new UndoFact(EffectFactKind.Waived, effect.Covers, effect.UndoNumber));
        }
    }

    private static bool IsAbandoned(WorkflowCells root, Effect effect)
    {
        if (effect is not { HasSucceeded: true, Status: EffectStanding.Owed }) return false;
        var child = root.FindRelative(effect.Source!.Workflow)?.SelfAndAncestors().FirstOrDefault(static cells => cells.IsStep);
        if (child?.ParentStep is not { State: StepState.Stopped or StepState.Failed } call || child.CallerSaga.Id != effect.Id.Saga)
            return false;

        // A manual retry can reopen a call that was closed after the method's last call or reply, unless the method has returned.
        var journal = child.Parent!.Method!.Journal;
        return journal.CompensatesAbandoned && (journal.FinalCommand?.Kind == CommandKind.Return || call.ClosedIn <= journal.LastCallEntry);
    }
}
