using Swim.Core.Primitives;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation;

/// <summary>
/// A simulated cluster, whose nodes run the production core with a virtual clock, network and disks. The same seed produces the same run,
/// event for event, in every process. A cluster is single-threaded, but separate clusters share nothing and can run in parallel.
/// </summary>
internal class SimCluster
{
    private readonly SimNode[] _nodes;

    /// <summary>
    /// Creates the machines without starting them. The network and the nodes derive their random numbers from <paramref name="worldSeed"/>.
    /// </summary>
    internal SimCluster(ulong seed, ulong worldSeed, IReadOnlyList<NodeSetup> setups)
    {
        Seed = seed;
        _nodes = [.. setups.Select(setup => new SimNode(setup))];
        Network = new SimNetwork(Timeline, new Prng(StableHash.Of("network", worldSeed)), _nodes);
        World = new SimWorld(worldSeed, Timeline, Network, setups);
        foreach (var node in _nodes) node.Connect(World);
    }

    /// <summary>The seed from which the run's random choices are derived.</summary>
    public ulong Seed { get; }

    /// <summary>The machines, by index.</summary>
    public IReadOnlyList<SimNode> Nodes => _nodes;

    /// <summary>The machines whose process is running.</summary>
    public IEnumerable<SimNode> UpNodes => _nodes.Where(node => node.IsUp);

    /// <summary>The network between the machines.</summary>
    public SimNetwork Network { get; }

    /// <summary>The event queue, the virtual time and the trace.</summary>
    public Timeline Timeline { get; } = new();

    /// <summary>The virtual time since the start of the run.</summary>
    public TimeSpan Elapsed => new(Timeline.Ticks);

    /// <summary>The counts of the notices that the nodes have reported.</summary>
    public NoticeCounts Notices => World.Notices;

    /// <summary>The time that a correct clock would show, in Unix milliseconds.</summary>
    internal long TrueMs => MachineClock.TrueMs(Timeline.Ticks + TotalClockStep.Ticks);

    /// <summary>The total amount by which <c>StepClocks</c> has moved the correct time forward.</summary>
    internal TimeSpan TotalClockStep { get; private set; }

    internal SimWorld World { get; }

    /// <summary>
    /// Creates a separate random number generator for a <paramref name="purpose"/>, so that using one generator doesn't affect the others.
    /// </summary>
    public Prng Draw(string purpose) => new(StableHash.Of(purpose, Seed));

    /// <summary>Starts a node after <paramref name="delay"/>.</summary>
    public void StartNode(int index, TimeSpan delay) => Post(EventKind.Start, index, delay, _nodes[index].Start);

    /// <summary>Schedules an external event, such as a fault, after <paramref name="delay"/>.</summary>
    internal void Post(EventKind kind, int node, TimeSpan delay, Action action) =>
        Timeline.After(delay, new SimEvent(kind, node, null, default, action));

    /// <summary>Moves the correct time forward, together with the wall clocks of all nodes.</summary>
    internal void StepClocks(TimeSpan by)
    {
        TotalClockStep += by;
        foreach (var node in _nodes) node.ClockStep += by;
    }
}
