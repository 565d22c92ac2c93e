using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>How far the decision about a proposal's key has come.</summary>
internal enum KeyProgress
{
    /// <summary>The proposal or a rival holds the key.</summary>
    Decided,

    /// <summary>Members that are up have yet to answer, so a caller waits for the decision.</summary>
    Checking,

    /// <summary>The decision waits for members that are down, so a caller is told that the key is unconfirmed.</summary>
    Postponed,
}

/// <summary>
/// Gives a user's key to one of the workflows that were submitted with it. Such a workflow is stored as a proposal, and doesn't start
/// until it has a <c>KeyHeld</c> cell. Any home owner may write that cell, whether or not it plans the bucket.
/// </summary>
/// <remarks>
/// A sole proposal wins after a quorum check. Of several, the lowest ID wins after every owner has answered, because any of them may
/// already have chosen one. A node in a minority never chooses. Any other node does without an absent member only if that member can't have
/// made a choice that is unknown here, or after <c>DecideAloneAfter</c>. Its choice is then recorded and reported as unconfirmed.
/// </remarks>
internal sealed class KeyArbiter(
    TurnContext turn, CellStore store, RunWriter writes, HeldDecisions holds, RepairedPeerTracker repairedPeers, IKeyCallRules calls)
{
    /// <summary>How often to try again while a decision depends on repairs, on time or on a majority, which wake no workflow.</summary>
    public const long PollMs = 2_000;

    private long _nextSweepTicks = long.MinValue;

    public AbsenceTracker Absences { get; } = new(turn, store);

    /// <summary>Returns true if a call with a reusable key is only stored, and its rule is applied when a majority returns.</summary>
    /// <remarks>Below level 7, a planner might let the held job supersede another.</remarks>
    public bool MustHoldCall(SubmitCommand submit) => NeedsMajority(submit) && store.System.Level.IsActive(ClusterVersion.V7);

    /// <summary>Returns true if a call can be neither held nor skipped, because the job that seems open here may have finished.</summary>
    public bool MustRejectSkip(SubmitCommand submit) => NeedsMajority(submit) && !MustHoldCall(submit);

    /// <summary>Returns the options to store for a new workflow, which say whether its key must be confirmed.</summary>
    public SubmissionOptions? MarkProposal(SubmitCommand submit, SubmissionOptions? options)
    {
        Absences.Update();
        var isGuarded = submit.Key.Length > 0 && (options?.IsReusable == true ? MustHoldCall(submit) : MustConfirm(submit));
        if (isGuarded == (options?.IsKeyGuarded == true)) return options;
        return (options ?? new SubmissionOptions()) with { IsKeyGuarded = isGuarded };
    }

    /// <summary>Gives the key to this workflow or to a rival, if it is undecided and that is possible now.</summary>
    public KeyProgress Decide(WorkflowCells cells)
    {
        if (!cells.IsKeyUndecided) return KeyProgress.Decided;
        Absences.Update();
        var lowest = cells.Rivals.Append(cells).MinBy(static proposal => proposal.Id)!;

        // A minority begins the check too, so that the wait is reported, and ends as soon as the owners answer.
        var decision = holds.NeedsCheck(cells.Bucket, DecisionKind.Key) ? BeginCheck(lowest) : null;
        if (turn.IsInMinorityOrDemoted) return KeyProgress.Postponed;
        if (decision is null) return Give(lowest, isConfirmed: false);
        if (!decision.HasPassed)
        {
            if (MayDoWithoutQuorum(decision, lowest)) return Give(lowest, isConfirmed: false);
            return MayPass(decision) ? KeyProgress.Checking : KeyProgress.Postponed;
        }

        // A former owner may have chosen on an earlier ring, so a tie concerns every member.
        var unsettled = lowest.Rivals.Any() ? UnsettledMembers(decision).ToList() : [];
        foreach (var member in unsettled) Settle(decision, member);
        if (unsettled.TrueForAll(member => CannotHaveChosen(member, lowest))
            || turn.Now.Since(decision.SinceTicks) >= turn.Settings.DecideAloneAfter)
            return Give(lowest, isConfirmed: unsettled.Count == 0);
        decision.AwaitsAllMembers = true;
        return unsettled.Exists(turn.Placement.CanWrite) ? KeyProgress.Checking : KeyProgress.Postponed;
    }

    /// <summary>Returns true if the workflow waits for a check, and is therefore woken when its key can be decided.</summary>
    public bool AwaitsCheck(WorkflowCells cells) =>
        holds.Find(cells.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key) is { HasPassed: false };

    /// <summary>Wakes the proposals that no longer have to wait for their checks.</summary>
    public void OnTick()
    {
        Absences.Update();
        if (turn.IsInMinorityOrDemoted || turn.Now.Ticks < _nextSweepTicks) return;
        _nextSweepTicks = turn.Now.After(TimeSpan.FromMilliseconds(PollMs));
        foreach (var decision in holds.Pending.Where(static decision => decision.Kind == DecisionKind.Key).ToList())
        {
            if (store.Find(decision.Subject.Workflow) is { IsKeyUndecided: true } lowest && MayDoWithoutQuorum(decision, lowest))
                holds.Wake(decision);
        }
    }

    /// <summary>Begins or continues the check and the repairs that <see cref="IsLossConfirmed"/> waits for.</summary>
    public void ConfirmLoss(WorkflowCells loser, WorkflowId holder)
    {
        if (!LossNeedsCheck(loser, holder)) return;
        Absences.Update();
        if (BeginCheck(loser) is not { HasPassed: true } decision) return;

        // No caller is waiting, so one repair at a time is enough.
        foreach (var member in PossibleChoosers(decision, loser).Take(1)) Settle(decision, member);
    }

    /// <summary>
    /// Returns true if a workflow that seems to have lost its key may be cancelled. Unless the holder is confirmed, a member may have
    /// confirmed this workflow instead, and cancelling both would lose the job. Call <see cref="ConfirmLoss"/> first, which replaces an
    /// outdated check.
    /// </summary>
    public bool IsLossConfirmed(WorkflowCells loser, WorkflowId holder) => !LossNeedsCheck(loser, holder)
        || (holds.Find(loser.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key) is { HasPassed: true } decision
            && !PossibleChoosers(decision, loser).Any());

    private bool NeedsMajority(SubmitCommand submit) => turn.IsInMinorityOrDemoted && !GeneratedKeyPrefixes.Matches(submit.Key);

    private bool MustConfirm(SubmitCommand submit) =>
        (holds.NeedsCheck(submit.Bucket, DecisionKind.Key) || turn.IsInMinorityOrDemoted) && submit.HasUserKey;

    private bool LossNeedsCheck(WorkflowCells loser, WorkflowId holder) =>
        loser.IsKeyGuarded && store.Find(holder) is not ({ IsKeyConfirmed: true } or { HasCommittedEntry: true })
        && holds.NeedsCheck(loser.Bucket, DecisionKind.Key);

    // If a check has already begun for the same proposals, this returns it. One that has passed in a minority is repeated, because the
    // other members may have decided since.
    private HeldDecision BeginCheck(WorkflowCells cells)
    {
        var state = (2 * Absences.EndedMinorities) + (cells.IsKeyUndecided ? 0UL : 1);
        var facts = cells.Rivals.Aggregate(state, static (hash, rival) => hash ^ rival.Id.Content);
        var isSoleProposal = cells.IsKeyUndecided && !cells.Rivals.Any();
        return holds.Hold(cells, HeldDecisions.WholeWorkflow, DecisionKind.Key, facts, needsAll: !isSoleProposal);
    }

    // Returns the members that may have made a choice which this node doesn't know. A home owner reports its choice in the check, and any
    // other member in a repair.
    private IEnumerable<NodeId> UnsettledMembers(HeldDecision decision) => turn.Placement.OtherHolders.Where(member =>
        IsHomeOwner(decision, member) ? !decision.Check.IsConfirmedBy(member) : !holds.Checker.HasSettledEarlierRings(member));

    private IEnumerable<NodeId> PossibleChoosers(HeldDecision decision, WorkflowCells proposal) =>
        UnsettledMembers(decision).Where(member => !Absences.HasMissed(member, proposal));

    // It does no harm if the member has chosen the lowest proposal too. A graceful shutdown proves nothing, because a draining member still
    // chooses, and can be killed before it has pushed its choice.
    private bool CannotHaveChosen(NodeId member, WorkflowCells lowest) => lowest.Rivals.All(rival => Absences.HasMissed(member, rival));

    private void Settle(HeldDecision decision, NodeId member)
    {
        if (!IsHomeOwner(decision, member)) holds.Checker.SettleEarlierRings(member);
    }

    private bool IsHomeOwner(HeldDecision decision, NodeId member) => turn.Placement.Map.IsHomeOwner(decision.Check.Bucket, member);

    private bool MayPass(HeldDecision decision)
    {
        var owners = turn.Placement.Map.HomeOwners(decision.Check.Bucket).ToArray();
        return 2 * owners.Count(turn.Placement.CanWrite) > owners.Length && !holds.Checker.IsBlocked(decision.Check);
    }

    // The caller has a majority of the members. Most of one bucket's owners can still be absent, or unable to catch up without an absent
    // member. They may be the only ones to know that the key is taken, unless they have shut down gracefully and have sent this node their
    // proposals until then. They send those only to home owners.
    private bool MayDoWithoutQuorum(HeldDecision decision, WorkflowCells lowest)
    {
        if (decision.HasPassed) return false;
        if (turn.Settings.DecideAloneAfter is not null && holds.TryRelease(decision)) return true;
        var placement = turn.Placement;
        var owners = placement.Map.HomeOwners(decision.Check.Bucket).ToArray();
        if (!IsHomeOwner(decision, turn.Self)) return false;
        var isLast = placement.OtherHolders.All(repairedPeers.HasStoppedInStep);
        return 2 * owners.Count(HidesNoChoice) >= owners.Length
            || (holds.Checker.IsBlocked(decision.Check) && placement.OtherHolders.Where(placement.IsDown).All(HidesNoChoice));

        // A node that has started since a member stopped can't tell what it has missed. It decides only if no other node runs.
        bool HidesNoChoice(NodeId member) => repairedPeers.HasStoppedInStep(member) && (isLast || repairedPeers.HasCopiedWorkOf(member))
            && CannotHaveChosen(member, lowest);
    }

    private KeyProgress Give(WorkflowCells holder, bool isConfirmed)
    {
        if (Assertions.Enabled) Assertions.Check(!turn.IsInMinorityOrDemoted, "a node in a minority decides no key");
        if (holder.HasReusableKey && !calls.TryResolveHeldCall(holder)) return KeyProgress.Checking;
        holds.Remove(holder.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key);

        // The rule has replaced the job with a copy, which is its rival.
        if (!holder.IsKeyUndecided) return KeyProgress.Decided;
        writes.Write(new CellKey(holder.Id, CellKind.KeyHeld, new Subkey(isConfirmed ? 1UL : 0)), CellPayloads.Empty);
        if (!isConfirmed) turn.Outbox.Notify(new KeyUnconfirmed(holder.Id));
        return KeyProgress.Decided;
    }
}
