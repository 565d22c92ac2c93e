using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Gives a user's key to one of the workflows that were submitted with it. Such a workflow is stored as a proposal, and doesn't start
/// until it has a <c>KeyHeld</c> cell. Any home owner may write that cell, whether or not it plans the bucket.
/// </summary>
/// <remarks>
/// A sole proposal wins after a quorum check. Of several, the lowest ID wins after every owner has answered, because any of them may
/// already have chosen one. If that isn't possible, the choice is recorded and reported as unconfirmed.
/// </remarks>
internal sealed class KeyArbiter(TurnContext turn, CellStore store, RunWriter writes, HeldDecisions holds)
{
    /// <summary>How often to repeat <see cref="ConfirmLoss"/>. It also depends on repairs, which wake no workflow.</summary>
    public const long LoserPollMs = 2_000;

    // Swim generates the keys with these prefixes, and all submissions with such a key stand for the same work.
    private static readonly string[] GeneratedPrefixes = ["hf/", "schedule/"];

    /// <summary>Returns the options to store for a new workflow, which say whether its key must be confirmed.</summary>
    public SubmissionOptions? MarkProposal(SubmitCommand submit, SubmissionOptions? options)
    {
        var isGuarded = submit.Key.Length > 0 && options?.IsReusable != true && holds.NeedsCheck(submit.Bucket, DecisionKind.Key)
            && (submit.Options?.IsKeyGuarded == true || !IsGenerated(submit.Key));
        if (isGuarded == (options?.IsKeyGuarded == true)) return options;
        return (options ?? new SubmissionOptions()) with { IsKeyGuarded = isGuarded };
    }

    /// <summary>
    /// Returns true if this workflow or a rival holds the key, after choosing one if that is possible now. Without a majority, a node
    /// chooses only a workflow whose own caller is still waiting. One that has given up may have been told that the key is taken.
    /// </summary>
    public bool TryDecide(WorkflowCells cells, bool hasCaller)
    {
        if (!cells.IsKeyUndecided) return true;
        var lowest = cells.Rivals.Append(cells).MinBy(static proposal => proposal.Id)!;
        if (!holds.NeedsCheck(cells.Bucket, DecisionKind.Key))
        {
            Give(lowest, isConfirmed: false);
            return true;
        }

        var decision = BeginCheck(lowest);
        if (!decision.HasPassed)
        {
            if (!hasCaller || (MayPass(decision) && !IsOverdue(decision))) return false;
            Give(cells, isConfirmed: false);
            return true;
        }

        // A former owner may have chosen on an earlier ring, so a tie concerns every member.
        var unsettled = lowest.Rivals.Any() ? UnsettledMembers(decision).ToList() : [];
        foreach (var member in unsettled) Settle(decision, member);
        if (unsettled.Exists(turn.Placement.CanWrite) && !IsOverdue(decision)) return false;
        Give(lowest, isConfirmed: unsettled.Count == 0);
        return true;
    }

    /// <summary>Begins or continues the check and the repairs that <see cref="IsLossConfirmed"/> waits for.</summary>
    public void ConfirmLoss(WorkflowCells loser, WorkflowId holder)
    {
        if (!LossNeedsCheck(loser, holder) || BeginCheck(loser) is not { HasPassed: true } decision) return;

        // No caller is waiting, so one repair at a time is enough.
        foreach (var member in UnsettledMembers(decision).Take(1)) Settle(decision, member);
    }

    /// <summary>
    /// Returns true if a workflow that seems to have lost its key may be cancelled. Unless the holder is confirmed, a member may have
    /// confirmed this workflow instead, and cancelling both would lose the job. Call <see cref="ConfirmLoss"/> first, which replaces an
    /// outdated check.
    /// </summary>
    public bool IsLossConfirmed(WorkflowCells loser, WorkflowId holder) => !LossNeedsCheck(loser, holder)
        || (holds.Find(loser.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key) is { HasPassed: true } decision
            && !UnsettledMembers(decision).Any());

    private static bool IsGenerated(string key) => GeneratedKeyFormat.Matches(key)
        || Array.Exists(GeneratedPrefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal));

    private bool LossNeedsCheck(WorkflowCells loser, WorkflowId holder) =>
        loser.IsKeyGuarded && store.Find(holder) is not ({ IsKeyConfirmed: true } or { HasCommittedEntry: true })
        && holds.NeedsCheck(loser.Bucket, DecisionKind.Key);

    // If a check has already begun for the same proposals, this returns it.
    private HeldDecision BeginCheck(WorkflowCells cells)
    {
        var facts = cells.Rivals.Aggregate(cells.IsKeyUndecided ? 0UL : 1, static (hash, rival) => hash ^ rival.Id.Content);
        var isSoleProposal = cells.IsKeyUndecided && !cells.Rivals.Any();
        return holds.Hold(cells, HeldDecisions.WholeWorkflow, DecisionKind.Key, facts, needsAll: !isSoleProposal);
    }

    // Returns the members that may have made a choice which this node doesn't know. A home owner reports its choice in the check, and any
    // other member in a repair.
    private IEnumerable<NodeId> UnsettledMembers(HeldDecision decision) => turn.Placement.OtherHolders.Where(member =>
        IsHomeOwner(decision, member) ? !decision.Check.IsConfirmedBy(member) : !holds.Checker.HasSettledEarlierRings(member));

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

    private bool IsOverdue(HeldDecision decision) => turn.Now.Since(decision.SinceTicks) >= turn.Settings.AnswerTimeout;

    private void Give(WorkflowCells holder, bool isConfirmed)
    {
        holds.Remove(holder.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key);
        writes.Write(new CellKey(holder.Id, CellKind.KeyHeld, new Subkey(isConfirmed ? 1UL : 0)), CellPayloads.Empty);
        if (!isConfirmed) turn.Outbox.Notify(new KeyUnconfirmed(holder.Id));
    }
}
