namespace Swim.Simulation.Faults;

/// <summary>Nodes that start from now on have so much memory.</summary>
internal sealed record MemoryFault(long Bytes) : Fault
{
    internal override void Inject(Simulator cluster) => cluster.World.Settings = drawn => drawn with { MemoryBytes = Bytes };
}
