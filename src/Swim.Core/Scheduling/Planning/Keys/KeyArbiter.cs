using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Planning.Holds;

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
    /// <summary>How often to ask <see cref="MayCancel"/> again. It also depends on repairs, which wake no workflow.</summary>
    public const long LoserPollMs = 2_000;

    // Swim generates the keys with these prefixes, and all submissions with such a key stand for the same work.
    private static readonly string[] GeneratedPrefixes = ["hf/", "schedule/"];

    // A downgraded node would rank the proposals differently, so the announced level isn't enough. But a cluster that can still be
    // downgraded has a countdown. Without one, the cluster is new, or this node has joined and hasn't received the level yet.
    private bool MayUseLevel => store.System.Level.Value >= LanguageLevel.OfQuorumChecks
        || (turn.Settings.LevelRaising is not null && LevelCountdownCell.Read(store, LanguageLevel.OfQuorumChecks) is null);

    /// <summary>Returns the options to store for a new workflow, which say whether its key must be confirmed.</summary>
    public SubmissionOptions? MarkProposal(SubmitCommand submit, SubmissionOptions? options)
    {
        var isGuarded = submit.Key.Length > 0 && options?.IsReusable != true && holds.NeedsCheck(submit.Bucket, DecisionKind.Key)
            && (submit.Options?.IsKeyGuarded == true || !IsGenerated(submit.Key)) && MayUseLevel;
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
        if (!holds.NeedsCheck(cells.Bucket, DecisionKind.Key)) return Choose(lowest, isConfirmed: false);
        var decision = HoldFor(lowest);
        if (!decision.HasPassed) return hasCaller && (!MayPass(decision) || IsOverdue(decision)) && Choose(cells, isConfirmed: false);

        // A former owner may have chosen on an earlier ring, so a tie concerns every member.
        var unsettled = lowest.Rivals.Any() ? turn.Placement.OtherHolders.Where(member => !IsSettled(decision, member)).ToList() : [];
        var isWorthWaiting = unsettled.Exists(turn.Placement.CanWrite) && !IsOverdue(decision);
        return !isWorthWaiting && Choose(lowest, isConfirmed: unsettled.Count == 0);
    }

    /// <summary>
    /// Returns true if a workflow that seems to have lost its key may be cancelled. Unless the holder is confirmed, a member may have
    /// confirmed this workflow instead, and cancelling both would lose the job.
    /// </summary>
    public bool MayCancel(WorkflowCells loser, WorkflowId holder)
    {
        if (!loser.IsKeyGuarded || store.Find(holder) is { IsKeyConfirmed: true } or { HasCommittedEntry: true }) return true;
        if (!holds.NeedsCheck(loser.Bucket, DecisionKind.Key)) return true;
        var decision = HoldFor(loser);
        return decision.HasPassed && turn.Placement.OtherHolders.All(member => IsSettled(decision, member));
    }

    private static bool IsGenerated(string key) => GeneratedKeyFormat.Matches(key)
        || Array.Exists(GeneratedPrefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal));

    private HeldDecision HoldFor(WorkflowCells cells)
    {
        var facts = cells.Rivals.Aggregate(cells.IsKeyUndecided ? 0UL : 1, static (hash, rival) => hash ^ rival.Id.Content);
        var isSoleProposal = cells.IsKeyUndecided && !cells.Rivals.Any();
        return holds.Hold(cells, HeldDecisions.WholeWorkflow, DecisionKind.Key, facts, needsAll: !isSoleProposal);
    }

    private bool IsSettled(HeldDecision decision, NodeId member) => turn.Placement.Map.IsHomeOwner(decision.Check.Bucket, member)
        ? decision.Check.IsConfirmedBy(member)
        : holds.Checker.TrySettleEarlierRings(member);

    private bool MayPass(HeldDecision decision)
    {
        var owners = turn.Placement.Map.HomeOwners(decision.Check.Bucket).ToArray();
        var cannotCatchUp = decision.Check.Answers.Count > 0 && !decision.Check.Answers.Values.Any(static answer => answer.HasCaughtUp)
            && holds.Checker.AwaitedMembers.Count(turn.Placement.IsDown) > 1;
        return 2 * owners.Count(turn.Placement.CanWrite) > owners.Length && !cannotCatchUp;
    }

    private bool IsOverdue(HeldDecision decision) => turn.Now.Since(decision.SinceTicks) >= turn.Settings.AnswerPatience;

    private bool Choose(WorkflowCells holder, bool isConfirmed)
    {
        holds.Remove(holder.Id, HeldDecisions.WholeWorkflow, DecisionKind.Key);
        writes.Write(new CellKey(holder.Id, CellKind.KeyHeld, new Subkey(isConfirmed ? 1UL : 0)), CellPayloads.Empty);
        if (!isConfirmed) turn.Outbox.Notify(new KeyUnconfirmed(holder.Id));
        return true;
    }
}
