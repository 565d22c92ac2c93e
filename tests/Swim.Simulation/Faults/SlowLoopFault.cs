namespace Swim.Simulation.Faults;

/// <summary>
/// From now on a node's state loop takes each frame so much later, as on a starved machine; zero: at once. Its membership is not slowed.
/// </summary>
internal sealed record SlowLoopFault(int Node, TimeSpan Delay) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster) => cluster.Nodes[Node].SlowLoop(Delay);
}
