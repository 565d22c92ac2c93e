using Swim.Core.State;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Faults;

/// <summary>An operator stops all nodes, restamps their directories, and starts them again.</summary>
internal sealed record RestampFault : Fault
{
    private const long MemoryBytes = 1L << 30;

    internal override void Inject(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes.ToList())
        {
            node.Crash(losesPower: false);
            cluster.StartNode(node.Index, TimeSpan.FromSeconds(1));
            Restamp(cluster, node);
        }
    }

    private static void Restamp(Simulator cluster, SimNode node)
    {
        try
        {
            var restamped = new Restamper(node.Disk, node.Id, MemoryBytes, node.Level).Run(cluster.TrueMs);
            if (restamped.AheadMs > 0) cluster.World.Observers.OnRestamped(node.Index);
            node.CopyArchivesFromDisk();
        }
        catch (CorruptLogException) when (cluster.Evidence.Disks.WasLostSince(node.Index, TimeSpan.Zero))
        {
            // The node has to copy what is damaged from the others first. It then asks for restamping again.
        }
    }
}
