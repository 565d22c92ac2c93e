using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// A protocol that makes a claim safe while several nodes may believe that they plan its task. Each task has exactly one guard, and each
/// planner has one instance of each guard. See docs/internals/execution.md.
/// </summary>
/// <remarks>
/// The planner calls <c>Admit</c> before the task's limits, <c>Acquire</c> once it has a slot, and <c>Dispatch</c> once the claim is
/// written. A guard that needs a round trip reserves the slot in <c>Acquire</c>, and has the task planned again afterward. It then
/// returns that slot from <c>Admit</c> or, if the slot stays reserved while the task waits for limits, from
/// <c>TakeReservation</c>.
/// </remarks>
internal abstract class ClaimGuard
{
    /// <summary>Returns the kind of guard that a task's claims need.</summary>
    public static GuardKind For(WorkflowCells cells, TaskDefinition task)
    {
        if ((task.HasUndoableAttempts || task.AtMostOnce || cells.IsUndo) && cells.MethodRoot is not null) return GuardKind.Term;
        if (cells.Definition!.Consistency == WorkflowConsistency.Majority) return GuardKind.Lease;
        return task.AtMostOnce ? GuardKind.Exclusive : GuardKind.Unguarded;
    }

    /// <summary>Advances the protocol for an attempt, and returns whether the attempt may continue to its limits.</summary>
    public virtual AdmissionResult Admit(NextAttempt next) => AdmissionResult.Admitted;

    /// <summary>Ends the reservation of an attempt that has passed its limits. Returns its slot, or null if it must queue.</summary>
    public virtual ChosenSlot? TakeReservation(NextAttempt next) => null;

    /// <summary>
    /// Returns the right to claim the attempt on this slot. Returns null if the right must be requested first, in which case the task is
    /// planned again.
    /// </summary>
    public abstract ClaimRight? Acquire(NextAttempt next, ChosenSlot slot);

    /// <summary>
    /// Returns true if the attempt's number may be used up without a claim. Otherwise, requests that right, as <see cref="Acquire"/> does.
    /// </summary>
    public virtual bool TryAcquireWithoutSlot(NextAttempt next) => true;

    /// <summary>Sends a written claim to its executor, as soon as the claim is durable enough for this protocol.</summary>
    public abstract void Dispatch(NextAttempt next, WrittenClaim written);

    /// <summary>Releases a slot from <see cref="Admit"/> or <see cref="TakeReservation"/> that didn't lead to a claim.</summary>
    public virtual void Release(NextAttempt next, ChosenSlot slot)
    {
    }
}

/// <summary>The kinds of <see cref="ClaimGuard"/>.</summary>
internal enum GuardKind
{
    /// <summary>A task that may run twice during a partition.</summary>
    Unguarded,

    /// <summary>An <c>at_most_once</c> task that has no other guard.</summary>
    Exclusive,

    /// <summary>A task of a workflow with <c>consistency: majority</c>.</summary>
    Lease,

    /// <summary>A step or compensation of a workflow method, whose effect a later planner must neither overlook nor repeat.</summary>
    Term,
}

/// <summary>A guard's permission to write a claim.</summary>
/// <param name="Timestamp">The timestamp of the claim, which is the attempt's fencing token.</param>
/// <param name="CreditsUsed">The credits spent on the executor so far, or 0 if the credit is spent only when the dispatch is sent.</param>
internal readonly record struct ClaimRight(HlcTimestamp Timestamp, long CreditsUsed);
