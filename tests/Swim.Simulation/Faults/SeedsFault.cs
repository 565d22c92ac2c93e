namespace Swim.Simulation.Faults;

/// <summary>From its next start on, a node has this seed. With itself as the seed, it founds a cluster.</summary>
internal sealed record SeedsFault(int Node, int Seed) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this with { Seed = Math.Min(Seed, nodes - 1) } : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].UseSeeds(Seed == Node ? [] : [Seed]);
}
