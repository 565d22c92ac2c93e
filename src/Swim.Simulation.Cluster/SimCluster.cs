using Swim.Core.Primitives;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation;

/// <summary>
/// A cluster of whole nodes on virtual time, from one seed: the same seed gives the same run, event for event, in every process.
/// Single-threaded; several clusters may run on several threads, since they share nothing.
/// </summary>
public class SimCluster
{
    private readonly SimNode[] _nodes;

    /// <summary>Machines of which none runs yet. The network and the nodes draw their luck from <paramref name="chance"/>.</summary>
    internal SimCluster(ulong seed, ulong chance, IReadOnlyList<NodeSetup> setups)
    {
        Seed = seed;
        _nodes = [.. setups.Select(setup => new SimNode(setup))];
        Network = new SimNetwork(Timeline, new Prng(StableHash.Of("network", chance)), _nodes);
        World = new SimWorld(chance, Timeline, Network, setups);
        foreach (var node in _nodes) node.Connect(World);
    }

    /// <summary>What everything random comes from.</summary>
    public ulong Seed { get; }

    /// <summary>The machines, by index.</summary>
    public IReadOnlyList<SimNode> Nodes => _nodes;

    /// <summary>Those whose process runs.</summary>
    public IEnumerable<SimNode> UpNodes => _nodes.Where(node => node.IsUp);

    /// <summary>What joins them.</summary>
    public SimNetwork Network { get; }

    /// <summary>Virtual time and the trace.</summary>
    public Timeline Timeline { get; } = new();

    /// <summary>Virtual time since the start.</summary>
    public TimeSpan Elapsed => new(Timeline.Ticks);

    /// <summary>What the nodes reported.</summary>
    public NoticeCounts Notices => World.Notices;

    /// <summary>The true time, in milliseconds since 1970.</summary>
    internal long TrueMs => MachineClock.TrueMs(Timeline.Ticks + Stepped.Ticks);

    /// <summary>How far the true time has stepped forward.</summary>
    internal TimeSpan Stepped { get; private set; }

    internal SimWorld World { get; }

    /// <summary>A random source of its own for each <paramref name="purpose"/>: drawing from one does not shift another.</summary>
    public Prng Draw(string purpose) => new(StableHash.Of(purpose, Seed));

    /// <summary>Starts a node after <paramref name="delay"/>.</summary>
    public void StartNode(int index, TimeSpan delay) => Post(EventKind.Start, index, delay, _nodes[index].Start);

    /// <summary>Lets something from outside the cluster happen after <paramref name="delay"/>.</summary>
    internal void Post(EventKind kind, int node, TimeSpan delay, Action happen) =>
        Timeline.After(delay, new SimEvent(kind, node, null, default, happen));

    /// <summary>The true time steps forward, and all wall clocks with it.</summary>
    internal void StepClocks(TimeSpan by)
    {
        Stepped += by;
        foreach (var node in _nodes) node.ClockStep += by;
    }
}
