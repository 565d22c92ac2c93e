using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>Builds the text that tells an operator what a node in a minority holds back, why, and what to do.</summary>
internal static class MinorityText
{
    public const string Repairing = $"This node reaches a majority again, and is fetching what it has missed. Until then, {Held}";

    private const int NamedMembersMax = 8;

    private const string Held =
        "it holds back recurring jobs, jobs with a job key or a limit, and the work that other members may have. Other new jobs run.";

    public static string LacksMajority(TurnContext turn, RepairedPeerTracker repairedPeers, List<NodeId> missing, int members) =>
        $"{turn.Placement.NameOf(turn.Self)} reaches only {members - missing.Count} of {members} members, so {Held} "
        + DescribeRemedy(turn, repairedPeers, missing);

    public static string AwaitsSurvivors(TurnContext turn, RepairedPeerTracker repairedPeers, List<NodeId> missing) =>
        $"{turn.Placement.NameOf(turn.Self)} can't reach members that may have continued alone after its shutdown, so {Held} "
        + DescribeRemedy(turn, repairedPeers, missing);

    private static string DescribeRemedy(TurnContext turn, RepairedPeerTracker repairedPeers, List<NodeId> missing) =>
        $"Down or cut off: {string.Join(", ", missing.Take(NamedMembersMax).Select(turn.Placement.NameOf))}. "
        + $"Bring {turn.Placement.NameOf(missing[0])} back, or remove it with '{repairedPeers.RemovalCommandFor(missing[0])}' if it is "
        + "permanently gone. The node setting DecideAloneAfter determines when this node continues alone.";
}
