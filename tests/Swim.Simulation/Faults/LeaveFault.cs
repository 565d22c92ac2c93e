namespace Swim.Simulation.Faults;

/// <summary>
/// A node is told to leave the cluster: it hands over what it holds, and ends. Nothing happens where too few others would stay.
/// </summary>
internal sealed record LeaveFault(int Node) : Fault
{
    /// <summary>So many others must stay.</summary>
    internal int StayMin { get; init; } = 3;

    /// <summary>Some nodes leave, whatever else happens.</summary>
    internal static FaultKind Kind { get; } = new("leave", 250, static nodes => nodes / 4, static draw =>
    {
        var node = draw.AnyNode();
        var (at, _) = draw.Window(0.1, 1);
        draw.Plan.Add((at, new LeaveFault(node)));
    });

    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        if (cluster.Nodes.Count(other => other.Index != Node && !other.HasLeft && !other.IsLeaving) >= StayMin) cluster.Nodes[Node].BeginLeaving();
    }
}

/// <summary>Until a <see cref="JoinFault"/> there is no such machine. Planned for the start of a run.</summary>
internal sealed record AbsentFault(int Node) : Fault
{
    /// <summary>Some nodes, none of the seeds, come late.</summary>
    internal static FaultKind Late { get; } = new("late", 250, static nodes => nodes / 4, static draw =>
    {
        if (draw.Nodes <= Nodes.NodeSetup.SeedNodes) return;
        var node = Nodes.NodeSetup.SeedNodes + draw.Prng.Next(draw.Nodes - Nodes.NodeSetup.SeedNodes);
        var (at, _) = draw.Window(0.1, 1);
        draw.Plan.Add((TimeSpan.Zero, new AbsentFault(node)), (at, new JoinFault(node)));
    });

    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].IsAbsent = true;
}

/// <summary>A machine that was absent is there, and starts.</summary>
internal sealed record JoinFault(int Node) : Fault
{
    /// <inheritdoc/>
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        cluster.Nodes[Node].IsAbsent = false;
        cluster.Nodes[Node].Start();
    }
}
