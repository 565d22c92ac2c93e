using Swim.Core.State;

namespace Swim.Simulation.Faults;

/// <summary>An operator stops a lone node, gives up the history that it cannot read, and starts it again.</summary>
internal sealed record DropUnreadableFault(int Node) : Fault
{
    private const long MemoryBytes = 1L << 30;

    internal override void Inject(Simulator cluster)
    {
        var node = cluster.Nodes[Node];
        node.Crash(losesPower: false);
        UnreadableEntryRemover.Run(node.Disk, node.Id, MemoryBytes, node.Level);
        cluster.StartNode(Node, TimeSpan.FromSeconds(1));
    }
}
