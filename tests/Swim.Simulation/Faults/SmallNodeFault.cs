namespace Swim.Simulation.Faults;

/// <summary>One node has only this much memory from its next start on.</summary>
internal sealed record SmallNodeFault(int Node, long Bytes) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        var usual = cluster.World.Settings;
        cluster.World.Settings = drawn => drawn.Self == cluster.Nodes[Node].Id ? usual(drawn) with { MemoryBytes = Bytes } : usual(drawn);
    }
}
