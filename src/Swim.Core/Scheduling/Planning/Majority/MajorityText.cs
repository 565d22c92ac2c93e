using System.Globalization;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>Builds the text that tells a user why a task with <c>consistency: majority</c> is still waiting for its votes.</summary>
internal static class MajorityText
{
    /// <summary>Describes which voters are reachable, which have agreed, and which have rejected the claim and for how long.</summary>
    public static string DescribeWait(TurnContext turn, WorkflowCells cells, PendingMajorityClaim claim)
    {
        var voters = cells.Submission!.Voters;
        var counted = MajorityBallot.CountedOf(voters, turn.Placement);
        var departedNote = counted.Length < voters.Count
            ? $" {voters.Count - counted.Length} of the {voters.Count} original voters have left the cluster."
            : "";
        if (counted.Length == 0)
            return "The workflow cannot continue: all its voters have left the cluster. Cancel it and submit it again.";
        var needed = MajorityBallot.NeededOf(counted.Length);
        var unknown = counted.Where(voter => turn.Placement.Find(voter) is null).ToList();
        if (counted.Length - unknown.Count < needed)
        {
            return $"The workflow cannot continue: {needed} of {counted.Length} voters are needed, and these are no longer members: {Names(turn, unknown)}. "
                + "Cancel it and submit it again.";
        }

        var up = counted.Where(voter => !turn.Placement.IsDown(voter)).ToList();
        if (up.Count < needed)
        {
            return $"Waiting for a quorum: this node sees {up.Count} of {counted.Length} voters ({Names(turn, up)}) and needs {needed}. "
                + $"Unreachable: {Names(turn, counted.Where(voter => !up.Contains(voter)))}.{departedNote}";
        }

        return $"Waiting for the votes of {needed} of {counted.Length} voters: {(claim.Ballot is { } ballot ? DescribeVotes(turn, ballot) : "they are asked next")}.{departedNote}";
    }

    private static string DescribeVotes(TurnContext turn, MajorityBallot ballot) => string.Join("; ", ballot.Counted.Select(voter =>
        turn.Placement.NameOf(voter) + " " + (ballot.Granted.Contains(voter) ? "agreed"
            : ballot.Rejected.TryGetValue(voter, out var rejection) ? DescribeRejection(rejection.Vote, turn.Now.Since(rejection.Ticks))
            : turn.Placement.IsDown(voter) ? "is unreachable" : "has not answered")));

    private static string DescribeRejection(LeaseVote vote, TimeSpan ago)
    {
        var remaining = string.Create(
            CultureInfo.InvariantCulture, $"{Math.Max(0, vote.RemainingMs - ago.TotalMilliseconds) / 1000:0.0} s");
        return vote.Verdict switch
        {
            VoteVerdict.Held => $"counts an earlier attempt as running for {remaining} more, or longer if its lease is renewed",
            VoteVerdict.Restarted => $"started recently and votes on older workflows in {remaining}",
            VoteVerdict.Settling => $"votes in {remaining}, because a voter left or came back",
            VoteVerdict.OtherVoters => "has a different list of voters",
            VoteVerdict.Outdated => "knows a later attempt that has not arrived here yet",
            VoteVerdict.Ahead => "finds this node's clock ahead of its own",
            _ => "has no room for more leases",
        };
    }

    private static string Names(TurnContext turn, IEnumerable<NodeId> nodes) =>
        nodes.Select(turn.Placement.NameOf).ToList() is { Count: > 0 } names ? string.Join(", ", names) : "none";
}
