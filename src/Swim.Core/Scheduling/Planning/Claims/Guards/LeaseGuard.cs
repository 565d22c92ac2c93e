using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Claims an attempt of a workflow with <c>consistency: majority</c> only under a lease from most of its voters, and dispatches it only
/// once most home owners have stored the claim. <see cref="MajorityClaimCoordinator"/> describes the protocol.
/// </summary>
internal sealed class LeaseGuard(TurnContext turn, WorkStealingScheduler credits, MajorityClaimCoordinator majority) : ClaimGuard
{
    /// <summary>Admits the attempt if a new vote may start, or if its vote has been won. A won vote comes with its slot.</summary>
    public override AdmissionResult Admit(NextAttempt next)
    {
        var (cells, task, generation, number) = next;
        if (Assertions.Enabled) Assertions.Check(cells.Submission!.Voters.Count > 0, "a majority task has voters");
        if (majority.TakeWon(cells.Id, task.Index, generation, number) is { } won)
        {
            var slot = new ChosenSlot(won.Slot, won.Home) { LeaseToken = won.Attempt.Token };
            return new(IsOutranked(next, slot.LeaseToken) ? HoldReason.LeaseOutranked : HoldReason.None) { Reserved = slot };
        }

        majority.DiscardOtherAttempt(cells.Id, task.Index, generation, number);
        if (majority.IsInProgress(cells.Id, task.Index)) return new(HoldReason.Votes);
        return majority.AreVotersReachable(cells) ? AdmissionResult.Admitted : new(HoldReason.VotersUnreachable);
    }

    public override ClaimRight? Acquire(NextAttempt next, ChosenSlot slot)
    {
        if (slot.HasLease) return new ClaimRight(new HlcTimestamp(slot.LeaseToken), CreditsUsed: 0);
        if (credits.TryReserve(slot.Source))
            majority.RequestVotes(next.Cells, next.Task.Index, next.Generation, next.Number, slot.Source, slot.Home);
        return null;
    }

    public override void Dispatch(NextAttempt next, WrittenClaim written)
    {
        if (Assertions.Enabled) Assertions.Check(written.Claim.Ballot is not null, "the lease of a majority task can be renewed");
        var deadlineMs = MajorityTiming.ExecutorDeadlineMs(written.Dispatch.Attempt.Token, turn.Settings.Lease);
        majority.DispatchWhenDurable(written.Slot, written.Dispatch with { LeaseUntilUnixMs = deadlineMs }, written.Sequence);
    }

    public override void Release(NextAttempt next, ChosenSlot slot)
    {
        if (Assertions.Enabled) Assertions.Check(slot.HasLease, "a majority task keeps a slot only with a lease");
        majority.Abandon(slot.Source, new AttemptId(next.Cells.Id, next.Task.Index, next.Generation, next.Number, slot.LeaseToken));
    }

    // Another planner's claim may have arrived and been handed back during the vote. Only a newer token outranks that claim.
    private static bool IsOutranked(NextAttempt next, ulong token) =>
        next.Cells.StatusOf(next.Task.Index) is { } prior && prior.Attempt == next.Number && prior.Timestamp.Value >= token;
}
