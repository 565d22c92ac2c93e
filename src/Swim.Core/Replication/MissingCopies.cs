using Swim.Core.Primitives;
using Swim.Core.Replication.Push;
using Swim.Core.Replication.Repair;

namespace Swim.Core.Replication;

/// <summary>
/// Detects members that haven't stored their replicas for longer than a restart takes. It produces a message for the operator that names
/// each such member, the likely cause and the remedy.
/// </summary>
internal sealed class MissingCopies(ReplicaCall call, ReplicationAcks acks, ClockMonitor clock, LackedBuckets lacked, CopiedPeers copied)
{
    private const int NamedMax = 5;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private Dictionary<NodeId, long> _sinceTicks = [];
    private long _lookTicks;

    /// <summary>The message for the operator, or null while all members store their replicas.</summary>
    public string? Report { get; private set; }

    /// <summary>Updates <c>Report</c>, at most once per second.</summary>
    public void Tend()
    {
        if (call.Now.Ticks < _lookTicks) return;
        _lookTicks = call.Now.After(LookPeriod);
        var placement = call.Placement;
        var troubled = acks.TakeSilent();
        troubled.UnionWith(placement.OtherHolders.Where(placement.IsDown).Concat(clock.Off).Concat(lacked.All.Keys));
        troubled.UnionWith(copied.Unrepaired);
        troubled.RemoveWhere(member => placement.Find(member) is null || placement.HasLeft(member));
        _sinceTicks = troubled.ToDictionary(static member => member, member => _sinceTicks.GetValueOrDefault(member, call.Now.Ticks));
        var overdue = troubled.Where(member => call.Now.Since(_sinceTicks[member]) >= Patience).ToList();
        Report = overdue.Count == 0 ? null : string.Join(' ', Describe(overdue));
    }

    private IEnumerable<string> Describe(List<NodeId> members)
    {
        foreach (var member in members.Take(NamedMax)) yield return $"Member {call.Placement.NameOf(member)} {TroubleOf(member)}";
        if (members.Count > NamedMax) yield return "'swim members' shows further ones.";
        yield return call.Placement.OtherHolders.All(members.Contains)
            ? "Meanwhile work may be on one disk only, and no ended work expires."
            : "Meanwhile work has fewer copies than it should, and no ended work expires.";
    }

    private string TroubleOf(NodeId member)
    {
        if (call.Placement.IsReplaced(member))
        {
            return $"is down, and a node with a new directory has its address. Remove it {HowToRemove(member)}. "
                + "Keep the data directories when you deploy, or make the instances ephemeral.";
        }

        if (call.Placement.IsDown(member)) return $"is down. Start it, or if it is gone for good, remove it {HowToRemove(member)}.";
        if (clock.Off.Contains(member)) return "stores nothing, because its disk is full or its clock is wrong. Its own health says which.";
        return lacked.All.ContainsKey(member)
            ? "is still copying its data. Stop no other member until it has finished."
            : "is up, but confirms no writes. Check its disk, and that this node can reach its gRPC port.";
    }

    private string HowToRemove(NodeId member) => $"on the web page, under Cluster, or with '{copied.RemovalOf(member)}'";
}
