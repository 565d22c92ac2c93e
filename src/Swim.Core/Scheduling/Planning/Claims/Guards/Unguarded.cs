using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Scheduling;

/// <summary>
/// Claims an attempt without asking another node. The dispatch waits only for this node's log, like every output of a turn. If two planners
/// claim the same attempt, both may run, and the fencing token decides which outcome counts.
/// </summary>
internal sealed class Unguarded(TurnContext turn, RunWriter writes, WorkStealingScheduler credits) : ClaimGuard
{
    public override ClaimRight? Acquire(NextAttempt next, ChosenSlot slot)
    {
        if (Assertions.Enabled) Assertions.Check(!next.Task.AtMostOnce, "a task that runs at most once has a guard");
        return new ClaimRight(writes.NextTimestamp(), credits.TryUse(slot.Source));
    }

    public override void Dispatch(NextAttempt next, WrittenClaim written)
    {
        if (Assertions.Enabled) Assertions.Check(written.Claim.Ballot is null, "a task with voters is dispatched only under a lease");
        written.Claim.Send(turn, written.Dispatch);
    }
}
