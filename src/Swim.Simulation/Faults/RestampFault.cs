using Swim.Core.Backups;

namespace Swim.Simulation.Faults;

/// <summary>An operator stops all nodes, restamps their directories, and starts them again.</summary>
internal sealed record RestampFault : Fault
{
    private const long MemoryBytes = 1L << 30;

    internal override void Befall(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes.ToList())
        {
            node.Crash(losesPower: false);
            cluster.StartNode(node.Index, TimeSpan.FromSeconds(1));
            new Restamping(node.Disk, node.Id, MemoryBytes).Run(cluster.TrueMs);
            node.CopyPacksFromDisk();
        }
    }
}
