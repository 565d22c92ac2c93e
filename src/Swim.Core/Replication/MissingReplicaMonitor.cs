using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Detects members that haven't stored their replicas for longer than a restart takes. It produces a message for the operator that names
/// each such member, the likely cause and the remedy.
/// </summary>
internal sealed class MissingReplicaMonitor(
    TurnContext turn, ReplicationAcks acks, ClockMonitor clock, MissingBucketTracker missingBuckets, RepairedPeerTracker repairedPeers,
    WithdrawalDecider withdrawal)
{
    private const int NamedMembersMax = 5;
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private Dictionary<NodeId, long> _troubledSinceByMember = [];
    private long _nextCheckTicks;

    /// <summary>The message for the operator, or null while all members store their replicas.</summary>
    public string? Report { get; private set; }

    /// <summary>Updates <c>Report</c>, at most once per second.</summary>
    public void OnTick()
    {
        if (turn.Now.Ticks < _nextCheckTicks) return;
        _nextCheckTicks = turn.Now.After(CheckPeriod);
        var placement = turn.Placement;
        var troubled = acks.TakeSilentPeers();
        troubled.UnionWith(
            placement.OtherHolders.Where(placement.IsDown).Concat(clock.ReadOnlyMembers).Concat(missingBuckets.ByMember.Keys));
        troubled.UnionWith(placement.Withdrawn.Except([turn.Self]));
        if (!withdrawal.IsWithdrawn) troubled.UnionWith(repairedPeers.Unrepaired);
        troubled.RemoveWhere(member => placement.Find(member) is null || placement.HasLeft(member));
        _troubledSinceByMember =
            troubled.ToDictionary(static member => member, member => _troubledSinceByMember.GetValueOrDefault(member, turn.Now.Ticks));
        var overdue = troubled.Where(member => turn.Now.Since(_troubledSinceByMember[member]) >= ReportDelay).ToList();
        Report = overdue.Count == 0 ? withdrawal.Report : string.Join(' ', Describe(overdue).Prepend(withdrawal.Report).OfType<string>());
    }

    private IEnumerable<string> Describe(List<NodeId> members)
    {
        foreach (var member in members.Take(NamedMembersMax))
            yield return $"Member {turn.Placement.NameOf(member)} {DescribeProblem(member)}";
        if (members.Count > NamedMembersMax) yield return "'swim members' shows further ones.";
        yield return turn.Placement.OtherHolders.All(members.Contains)
            ? "Meanwhile work may be on one disk only, and no ended work expires."
            : "Meanwhile work has fewer copies than it should, and no ended work expires.";
    }

    private string DescribeProblem(NodeId member)
    {
        if (turn.Placement.IsReplaced(member))
        {
            return $"is down, and a node with a new directory has its address. Remove it {DescribeRemoval(member)}. "
                + "Keep the data directories when you deploy, or make the instances ephemeral.";
        }

        // The description of a minority already has the remedy.
        if (turn.Placement.IsDown(member) && turn.IsInMinority) return "is down.";
        if (turn.Placement.IsDown(member)) return $"is down. Start it, or if it is gone for good, remove it {DescribeRemoval(member)}.";
        if (turn.Placement.Withdrawn.Contains(member))
            return "stores no new work, because it ran out of memory or disk space. Its own health says what to do.";
        if (clock.ReadOnlyMembers.Contains(member))
            return "stores nothing, because its disk is full or its clock is wrong. Its own health says which.";
        return missingBuckets.ByMember.ContainsKey(member)
            ? "is still copying its data. Stop no other member until it has finished."
            : "is up, but confirms no writes. Check its disk, and that this node can reach its gRPC port.";
    }

    private string DescribeRemoval(NodeId member) => $"on the web page, under Cluster, or with '{repairedPeers.RemovalCommandFor(member)}'";
}
