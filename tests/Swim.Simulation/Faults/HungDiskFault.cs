namespace Swim.Simulation.Faults;

/// <summary>No sync of a node's log returns for a while. The node keeps answering probes until its watchdog suspends it.</summary>
internal sealed record HungDiskFault(int Node, TimeSpan Duration) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Disk.HangsUntilTicks = (cluster.Elapsed + Duration).Ticks;
}
