using Swim.Core.Primitives;
using Swim.Simulation.Checkers;
using Swim.Simulation.Checkers.Links;
using Swim.Simulation.Evidence;
using Swim.Simulation.Faults;
using Swim.Simulation.Flows;
using Swim.Simulation.Methods;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;
using Swim.Simulation.Pods;
using Swim.Simulation.Workers;

namespace Swim.Simulation;

/// <summary>A simulated cluster with its faults, its workers, and those who watch it.</summary>
internal sealed class Simulator : SimCluster
{
    private FaultEvidence? _evidence;

    /// <summary>
    /// A cluster of <paramref name="nodes"/> machines, none of which runs yet. With another <paramref name="shake"/> the network and the nodes
    /// meet other chances, while what was drawn for the run stays.
    /// </summary>
    public Simulator(ulong seed, int nodes, int shake = 0)
        : this(seed, SetupsOf(seed, nodes), shake)
    {
    }

    /// <summary>Creates a cluster of the given machines, none of which runs yet.</summary>
    internal Simulator(ulong seed, IReadOnlyList<NodeSetup> setups, int shake = 0)
        : base(seed, shake == 0 ? seed : StableHash.Of(seed, (ulong)shake), setups)
    {
        World.Tools = (node, _, arguments) =>
            ServiceTool.Run(this, node, arguments) ?? TellingTool.Run(node, arguments) ?? ProbeTool.Run(node, arguments);
        Owners = new Owners(this);
        Service = Nodes;
    }

    /// <summary>The cluster that all nodes belong to.</summary>
    public static ulong ClusterId => NodeSetup.Cluster;

    /// <summary>R: how many home owners a bucket has.</summary>
    public int Replicas => World.Replicas;

    /// <summary>The machines that were removed as members; one that runs again since has come back.</summary>
    internal SortedSet<int> Removed { get; } = [];

    /// <summary>The nodes whose tasks can't reach the service of <see cref="ServiceTool"/>.</summary>
    internal HashSet<int> WithoutService { get; } = [];

    /// <summary>The platform, where the nodes are its pods.</summary>
    internal Deployment? Deployment { get; set; }

    /// <summary>The machines that clients know: all, or the present pods.</summary>
    internal IReadOnlyList<SimNode> Service { get; set; }

    /// <summary>The faults that have befallen it so far.</summary>
    internal List<Fault> Faults { get; } = [];

    /// <summary>True once <see cref="Heal"/> ended all faults.</summary>
    public bool IsHealed => HealedAt != TimeSpan.MaxValue;

    /// <summary>When that was. Until then it is later than any time.</summary>
    internal TimeSpan HealedAt { get; private set; } = TimeSpan.MaxValue;

    /// <summary>How far apart the faults so far may have set two clocks.</summary>
    internal TimeSpan Skew { get; private set; }

    /// <summary>Is told of each fault before it happens.</summary>
    internal Action<Fault>? OnFault { get; set; }

    /// <summary>True while some two nodes are partitioned.</summary>
    internal bool IsCut => Nodes.Any(one => Nodes.Any(other => ArePartitioned(one, other)));

    /// <summary>The workers that serve <see cref="SimPool"/>, the external ones first.</summary>
    internal List<SimWorker> Workers { get; } = [];

    /// <summary>The workers that serve workflow methods and their steps.</summary>
    internal List<SimWorker> MethodWorkers { get; } = [];

    /// <summary>What those workers have seen; null if no workflow methods run.</summary>
    internal MethodLedger? Methods { get; set; }

    /// <summary>Who must hold what: one for all checkers, since a ring takes long to make.</summary>
    internal Owners Owners { get; }

    /// <summary>The exceptions to promises that checkers have accepted so far.</summary>
    internal ExcuseCounts Excuses { get; } = new();

    /// <summary>What the faults have done to each run. It needs <see cref="CollectEvidence"/>.</summary>
    internal FaultEvidence Evidence => _evidence ?? throw new InvalidOperationException("This simulation collects no evidence.");

    internal List<IWatcher> Watchers { get; } = [];

    /// <summary>How often watchers look, and whether the run may end is asked.</summary>
    internal TimeSpan LookEvery { get; set; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs for so long.</summary>
    public void RunFor(TimeSpan duration) => RunUntil(static () => false, duration);

    /// <summary>Runs until <paramref name="condition"/> holds, looking every <see cref="LookEvery"/>; false when it does not <paramref name="within"/> that time.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan within)
    {
        for (var end = Timeline.Ticks + within.Ticks; ;)
        {
            if (condition()) return true;
            if (Timeline.Ticks >= end) return false;
            Timeline.RunUntil(Math.Min(end, Timeline.Ticks + LookEvery.Ticks));
            foreach (var watcher in Watchers) watcher.Look(this);
        }
    }

    /// <summary>Ends all faults: the network is calm and whole, disks are as fast as ever and have room, and every machine runs but those that left. A pause ends by itself.</summary>
    public void Heal()
    {
        HealedAt = Elapsed;
        World.HasFlakyHistory = false;
        Network.Cuts.Clear();
        Network.PacketCuts.Clear();
        Network.Defects.Clear();
        WithoutService.Clear();
        _evidence?.Quorums.OnLinksChanged();
        Network.Conditions = LinkConditions.Calm;
        Network.Manner = StreamManner.Breaks;
        foreach (var node in Nodes.Where(static node => !node.HasLeft))
        {
            (node.IsAbsent, node.SlowSyncMax) = (false, TimeSpan.Zero);
            node.ClockStep = TotalClockStep;
            node.Fill(null);
            node.Start();
        }
    }

    /// <summary>Starts to record <see cref="Evidence"/>. Call it before any work is submitted.</summary>
    internal void CollectEvidence() => _evidence ??= new FaultEvidence(this);

    /// <summary>Returns true if the link between two nodes loses some or all of its TCP traffic, in either direction.</summary>
    internal bool IsBroken(int one, int other) => Network.Cuts.Has(one, other) || Network.Cuts.Has(other, one)
        || Network.Defects.Of(one, other).IsLossy || Network.Defects.Of(other, one).IsLossy;

    /// <summary>Returns true if the link between two nodes is broken, or if one of them hasn't yet recovered from being cut off.</summary>
    internal bool ArePartitioned(SimNode one, SimNode other) => IsBroken(one.Index, other.Index) || one.IsSeparatedFrom(other);

    /// <summary>Returns the number of free slots of a node's in-process worker, or of the node itself if it has no such worker.</summary>
    internal int FreeSlotsOf(SimNode node) => node.Scheduler is not { } scheduler ? 0
        : scheduler.Slots - (Workers.Find(one => one is InProcessWorker && one.Home == node)?.Running.Count() ?? scheduler.Running);

    internal void Inflict(Fault fault)
    {
        OnFault?.Invoke(fault);
        _evidence?.Disruptions.Look(this);
        Faults.Add(fault);
        Skew += fault.Skew;
        fault.Inject(this);
        if (fault is CutFault or MendFault or LinkFault) _evidence?.Quorums.OnLinksChanged();
        _evidence?.Disruptions.Sample(isAfterFault: true);
    }

    private static NodeSetup[] SetupsOf(ulong seed, int nodes)
    {
        Invariant.Holds(nodes is >= 1 and <= 5_000, "a simulated cluster has 1 to 5,000 nodes");
        return [.. Enumerable.Range(0, nodes).Select(index => NodeSetup.Generate(seed, index, nodes))];
    }
}
