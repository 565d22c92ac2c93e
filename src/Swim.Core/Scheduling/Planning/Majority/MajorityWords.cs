using System.Globalization;
using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Core.Planning.Majority;

/// <summary>Builds the text that tells a user why a task with <c>consistency: majority</c> is still waiting for its votes.</summary>
internal static class MajorityWords
{
    /// <summary>Describes which voters are reachable, which have agreed, and which have rejected the claim and for how long.</summary>
    public static string Of(ReplicaCall call, WorkflowCells cells, MajorityClaim claim)
    {
        var voters = cells.Submission!.Voters;
        var counted = MajorityBallot.CountedOf(voters, call.Placement);
        var left = counted.Length < voters.Count ? $" {voters.Count - counted.Length} of the {voters.Count} original voters have left the cluster." : "";
        if (counted.Length == 0) return "The workflow cannot continue: all its voters have left the cluster. Cancel it and submit it again.";
        var needed = MajorityBallot.NeededOf(counted.Length);
        var forgotten = counted.Where(voter => call.Placement.Find(voter) is null).ToList();
        if (counted.Length - forgotten.Count < needed)
        {
            return $"The workflow cannot continue: {needed} of {counted.Length} voters are needed, and these are no longer members: {Names(call, forgotten)}. "
                + "Cancel it and submit it again.";
        }

        var up = counted.Where(voter => !call.Placement.IsDown(voter)).ToList();
        if (up.Count < needed)
        {
            return $"Waiting for a quorum: this node sees {up.Count} of {counted.Length} voters ({Names(call, up)}) and needs {needed}. "
                + $"Unreachable: {Names(call, counted.Where(voter => !up.Contains(voter)))}.{left}";
        }

        return $"Waiting for the votes of {needed} of {counted.Length} voters: {(claim.Ballot is { } ballot ? Votes(call, ballot) : "they are asked next")}.{left}";
    }

    private static string Votes(ReplicaCall call, MajorityBallot ballot) => string.Join("; ", ballot.Counted.Select(voter =>
        call.Placement.NameOf(voter) + " " + (ballot.Granted.Contains(voter) ? "agreed"
            : ballot.Refused.TryGetValue(voter, out var refusal) ? Refusal(refusal.Vote, call.Now.Since(refusal.Ticks))
            : call.Placement.IsDown(voter) ? "is unreachable" : "has not answered")));

    private static string Refusal(LeaseVote vote, TimeSpan ago)
    {
        var left = string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, vote.RemainingMs - ago.TotalMilliseconds) / 1000:0.0} s");
        return vote.Verdict switch
        {
            VoteVerdict.Held => $"counts an earlier attempt as running for {left} more, or longer if its lease is renewed",
            VoteVerdict.Restarted => $"started recently and votes on older workflows in {left}",
            VoteVerdict.Settling => $"votes in {left}, because a voter left or came back",
            VoteVerdict.OtherVoters => "has a different list of voters",
            VoteVerdict.Outdated => "knows a later attempt that has not arrived here yet",
            VoteVerdict.Ahead => "finds this node's clock ahead of its own",
            _ => "has no room for more leases",
        };
    }

    private static string Names(ReplicaCall call, IEnumerable<NodeId> nodes) =>
        nodes.Select(call.Placement.NameOf).ToList() is { Count: > 0 } names ? string.Join(", ", names) : "none";
}
