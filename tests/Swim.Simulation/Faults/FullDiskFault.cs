namespace Swim.Simulation.Faults;

/// <summary>A node's disk has room for so many bytes more and no others, from now on; null: as many as ever.</summary>
internal sealed record FullDiskFault(int Node, int? Room) : Fault
{
    private const int RoomMax = 4 << 10;

    /// <summary>Some disks are full for a while, mostly before the log is.</summary>
    internal static FaultKind Kind { get; } = new("full-disk", 250, static nodes => nodes / 3, static draw =>
    {
        var node = draw.AnyNode();
        var (at, duration) = draw.Window(1, 20);
        draw.Plan.Add((at, new FullDiskFault(node, draw.Prng.Next(RoomMax))), (at + duration, new FullDiskFault(node, null)));
    });

    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].Fill(Room);
}
