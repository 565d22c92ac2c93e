using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Gives one node the right to claim an attempt of an <c>at_most_once</c> task, however many nodes believe that they plan it.
/// </summary>
/// <remarks>
/// <para>
/// A node stores a proposal, and runs a quorum check. It has the right while its proposal is the latest, no proposal has changed since the
/// check began, and every other proposer has answered. Of two proposers, at least one sees the other. The other's answer then brings any
/// claim that it has made, and means that it has seen a later proposal and will make none.
/// </para>
/// <para>
/// If another proposer never answers, nobody can tell whether it started the attempt, and the task fails. So a node proposes only when it
/// has a slot, which it reserves for the round trip.
/// </para>
/// <para>
/// Two planners can start different children for one task, whose tasks share their idempotency keys. So proposals are stored in the
/// top-level workflow, and name the task that they are for.
/// </para>
/// </remarks>
internal sealed class ExclusiveGuard(TurnContext turn, RunWriter writes, HeldDecisions holds, ReadyTaskPipeline waiting) : ClaimGuard
{
    private static readonly TimeSpan ReservationMax = TimeSpan.FromSeconds(1);

    private static readonly TaskFailure Undecidable = new(
        "LOST", "A node that no longer answers may have started the task, and the task may run at most once.", false);

    private static readonly TaskFailure StartedInRivalChild = new(
        "LOST", "The task was started in a child workflow that this one has replaced, and may run at most once.", false);

    private readonly Dictionary<TaskRef, (ChosenSlot Slot, long SinceTicks)> _reservations = [];

    private enum Right
    {
        /// <summary>This node has no proposal, or a rival has a later one.</summary>
        NotProposed,
        Checking,

        /// <summary>The check has passed, but a rival hasn't answered.</summary>
        Contested,

        /// <summary>The same task of another child has been claimed.</summary>
        Taken,
        Granted,
    }

    /// <summary>Admits the attempt if this node has the right to it, or may propose it.</summary>
    public override AdmissionResult Admit(NextAttempt next)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                next is { Task.AtMostOnce: true, Cells.Submission.Voters.Count: 0 },
                "only an at-most-once task without voters is proposed");
        }

        if (!NeedsRight(next)) return AdmissionResult.Admitted;
        var right = CheckProposals(next);
        if (right == Right.Granted) return AdmissionResult.Admitted;
        if (right is Right.Checking or Right.Contested && _reservations.ContainsKey(next.Ref)) return new(HoldReason.Proposal);

        Unreserve(next.Ref);
        return right switch
        {
            // During an outage, each proposal would only keep a slot from other tasks.
            Right.NotProposed when !holds.Checker.IsStalled(next.Cells.Bucket)
                || holds.TryPermit(next.Cells, next.Task.Index, DecisionKind.Claim, facts: 0) => AdmissionResult.Admitted,
            Right.Contested => AreRivalsOverdue(next) ? new() { Failure = Undecidable } : new(HoldReason.RivalProposal),
            Right.Taken => new() { Failure = StartedInRivalChild },
            _ => new(HoldReason.QuorumCheck),
        };
    }

    public override ChosenSlot? TakeReservation(NextAttempt next) =>
        Unreserve(next.Ref) is { } slot && (slot.IsNone || waiting.Offers.Find(slot.Source) is { Account.Available: > 0 }) ? slot : null;

    public override ClaimRight? Acquire(NextAttempt next, ChosenSlot slot) =>
        TryAcquire(next, slot) ? new ClaimRight(writes.NextTimestamp(), waiting.Credits.TryUse(slot.Source)) : null;

    public override bool TryAcquireWithoutSlot(NextAttempt next) => TryAcquire(next, ChosenSlot.None);

    public override void Dispatch(NextAttempt next, WrittenClaim written) => written.Claim.Send(turn, written.Dispatch);

    /// <summary>Frees the slots of the checks that are taking too long. Their tasks then release their limits too.</summary>
    public void OnTick()
    {
        if (_reservations.Count == 0) return;
        foreach (var (task, _) in _reservations.Where(entry => turn.Now.Since(entry.Value.SinceTicks) >= ReservationMax).ToList())
        {
            Unreserve(task);
            waiting.Timers.Add(task, TimeSpan.Zero);
        }
    }

    private static bool WasClaimedInOtherChild(NextAttempt next, Cell proposal) =>
        ClaimProposalCell.Read(proposal) is { } other && other.Workflow != next.Cells.Id
        && (next.Cells.FindRelative(other.Workflow) is not { } child
            || (child.StatusOf(other.Task) is { } status && (status.Attempt > 1 || status.Detail.Executor != NodeId.None)));

    private bool NeedsRight(NextAttempt next) => holds.NeedsCheck(next.Cells, DecisionKind.Claim);

    // Returns true if this node has the right. Otherwise, proposes the attempt, and reserves the slot for `TakeReservation`.
    private bool TryAcquire(NextAttempt next, ChosenSlot slot)
    {
        if (!NeedsRight(next) || CheckProposals(next) == Right.Granted) return true;
        var key = new CellKey(next.Cells.RootId, CellKind.ClaimProposal, ClaimProposalCell.KeyOf(next, turn.Self));
        writes.Write(key, ClaimProposalCell.Encode(next.Ref));
        if (CheckProposals(next) == Right.Granted) return true;
        Unreserve(next.Ref);
        if (slot.IsNone || waiting.Credits.TryReserve(slot.Source)) _reservations[next.Ref] = (slot, turn.Now.Ticks);
        return false;
    }

    // Begins or continues the quorum check of this node's proposal, if that is the latest one, and returns the right that it has given.
    private Right CheckProposals(NextAttempt next)
    {
        var own = ClaimProposalCell.KeyOf(next, turn.Self);
        var root = next.Cells.Root!;

        // Proposals are dropped only after later claims. Either those were made in another child, or this task's status is yet to arrive.
        if (DroppedAttempts.Covers(root, new CellKey(root.Id, CellKind.ClaimProposal, own)))
        {
            var kept = root.CellsFrom(CellKind.ClaimProposal, new Subkey(own.A));
            return kept.Any(proposal => WasClaimedInOtherChild(next, proposal)) ? Right.Taken : Right.Checking;
        }

        var proposals = root.CellsFrom(CellKind.ClaimProposal, own with { C = 0 }).TakeWhile(cell => cell.Key.Subkey.B == own.B).ToList();
        if (proposals.Exists(proposal => WasClaimedInOtherChild(next, proposal))) return Right.Taken;
        if (proposals.MaxBy(static cell => (cell.Timestamp, cell.Key.Subkey.C))?.Key.Subkey != own) return Right.NotProposed;
        var facts = proposals.Aggregate(own.B, static (hash, cell) => StableHash.Of(hash, cell.Timestamp.Value, cell.Key.Subkey.C));
        var decision = holds.Hold(next.Cells, next.Task.Index, DecisionKind.Claim, facts, needsAll: proposals.Count > 1);
        if (!decision.HasPassed) return holds.TryRelease(decision) ? Right.Granted : Right.Checking;
        var rivals = proposals.Select(static cell => cell.Node).Where(proposer => proposer != turn.Self);
        return rivals.All(TrySettleWith) ? Right.Granted : Right.Contested;

        // A rival that is no longer a home owner can't answer, but it can't pass a check on this ring either.
        bool TrySettleWith(NodeId rival) => turn.Placement.Map.IsHomeOwner(next.Cells.Bucket, rival)
            ? decision.Check.IsConfirmedBy(rival)
            : holds.Checker.TrySettleEarlierRings(rival);
    }

    private bool AreRivalsOverdue(NextAttempt next) =>
        turn.Now.Since(holds.Find(next.Cells.Id, next.Task.Index, DecisionKind.Claim)!.Check.PassedTicks!.Value)
        >= turn.Settings.AnswerTimeout;

    private ChosenSlot? Unreserve(TaskRef task)
    {
        if (!_reservations.Remove(task, out var reservation)) return null;
        if (!reservation.Slot.IsNone) waiting.Credits.Unreserve(reservation.Slot.Source);
        return reservation.Slot;
    }
}
