using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Network;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Evidence;

/// <summary>Records when each node was disrupted, by sampling the machines at each look and after each fault.</summary>
internal sealed class DisruptionLog(Simulator cluster) : IWatcher, IObserver
{
    /// <summary>Stands for the workers in place of a node index.</summary>
    public const int Workers = -1;

    // Nodes notice the end of a fault and agree again within this time.
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(14);

    private readonly List<Interval> _intervals = [];
    private readonly Dictionary<int, Interval> _current = [];
    private readonly Dictionary<int, (SimProcess? Process, ulong Ring, TimeSpan ClockStep)> _previous = [];

    /// <summary>Raised at each sample in which a node is disrupted, or was until now.</summary>
    public event Action? Disrupted;

    /// <summary>True if the node was disrupted in one of these ways during that time, or was still recovering.</summary>
    public bool Affected(int node, TimeSpan from, TimeSpan to, Disruption kinds = Disruption.AnyFault) =>
        _intervals.Exists(interval => interval.Node == node && (interval.Kinds & kinds) != 0
            && interval.From - cluster.LookEvery <= to && from <= interval.To + cluster.LookEvery + RecoveryTime);

    public bool AffectedAnyNode(TimeSpan from, TimeSpan to, Disruption kinds = Disruption.AnyFault) =>
        cluster.Nodes.Any(node => Affected(node.Index, from, to, kinds));

    /// <summary>Returns the longest stretch of that time in which the node was down, frozen or partitioned without a break.</summary>
    public TimeSpan LongestOutage(int node, TimeSpan from, TimeSpan to)
    {
        long longest = 0, current = 0;
        foreach (var interval in _intervals.Where(interval => interval.Node == node))
        {
            var overlap = Math.Max(0, Math.Min(interval.To.Ticks, to.Ticks) - Math.Max(interval.From.Ticks, from.Ticks));
            current = (interval.Kinds & (Disruption.Down | Disruption.Stall | Disruption.Partition)) != 0 ? current + overlap : 0;
            longest = Math.Max(longest, current);
        }

        return new TimeSpan(longest);
    }

    /// <summary>True if the node had crashed before that time, however long ago, and was still down.</summary>
    public bool WasDownAfterCrash(int node, TimeSpan at) => _intervals.Where(interval => interval.Node == node && interval.From <= at)
        .Reverse().TakeWhile(static interval => interval.Kinds.HasFlag(Disruption.Down))
        .Any(static interval => interval.Kinds.HasFlag(Disruption.Crash));

    public void OnWorkerFault(bool isKilled, TimeSpan away) => _intervals.Add(
        new Interval(Workers, isKilled ? Disruption.Crash : Disruption.MessageLoss, cluster.Elapsed) { To = cluster.Elapsed + away });

    // A node may be short of memory only between two looks.
    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell is { Key.Kind: CellKind.Status, Status.Detail.Failure.Code: MemoryShares.NotEnough }) Sample(isAfterFault: false);
    }

    public void Look(Simulator cluster) => Sample(isAfterFault: false);

    /// <summary>A process that is gone right after a fault was killed. Call <see cref="Look"/> just before the fault.</summary>
    public void Sample(bool isAfterFault)
    {
        foreach (var node in cluster.Nodes)
        {
            var kinds = ChangesOf(node, isAfterFault) | OfMachine(node) | OfNetwork(node) | OfReplica(node.Replica);

            // The first start of the cluster is no fault.
            if (cluster.Faults.Count == 0) kinds &= Disruption.MemoryPressure | Disruption.ClockSkew;
            if (_current.TryGetValue(node.Index, out var current)) current.To = cluster.Elapsed;
            if (((kinds | (current?.Kinds ?? 0)) & Disruption.AnyFault) != 0) Disrupted?.Invoke();
            if (current?.Kinds != kinds) _intervals.Add(_current[node.Index] = new Interval(node.Index, kinds, cluster.Elapsed));
        }
    }

    private static Disruption If(bool condition, Disruption kind) => condition ? kind : Disruption.None;

    private static Disruption OfReplica(ReplicaCore? replica) => replica is null
        ? Disruption.None
        : If(replica.Placement?.IsDraining == true, Disruption.Down)
            | If(replica.StandsStill, Disruption.DiskFull)
            | If(replica.Internals().Store.History.IsDiskNearlyFull, Disruption.DiskShort)
            | If(replica.ClockOffByMs != 0, Disruption.ClockSkew)
            | If(replica.TimestampsAheadMs > 0, Disruption.WrongClock)
            | If(replica.HeldBytes >= replica.Internals().Turn.Settings.MemoryBytes / 4, Disruption.MemoryPressure);

    private Disruption ChangesOf(SimNode node, bool isAfterFault)
    {
        var before = _previous.GetValueOrDefault(node.Index);
        var ring = node.Replica?.Placement?.Map.Fingerprint ?? before.Ring;
        _previous[node.Index] = (node.Process, ring, node.ClockStep);
        return If(before.Process != node.Process, Disruption.Down)
            | If(before.Process != node.Process && before.Process is not null && isAfterFault, Disruption.Crash)
            | If(before.Ring != ring, Disruption.RingChange)
            | If(before.ClockStep != node.ClockStep, Disruption.ClockJump);
    }

    private Disruption OfMachine(SimNode node) => node.HasLeft
        ? Disruption.None
        : If(!node.IsReady, Disruption.Down)
            | If(node.IsLeaving, Disruption.Leave)
            | If(node.IsPaused || node.Process?.State.FrameDelay > TimeSpan.Zero, Disruption.Stall)
            | If(node.Disk.HangsUntilTicks > cluster.Elapsed.Ticks, Disruption.Stall)
            | If(node.SlowSyncMax > TimeSpan.Zero, Disruption.Latency)
            | If(node.ClockAhead != TimeSpan.Zero, Disruption.ClockSkew)
            | If(node.ClockStep != cluster.TotalClockStep, Disruption.WrongClock);

    private Disruption OfNetwork(SimNode node)
    {
        if (!node.IsUp) return Disruption.None;
        var network = cluster.Network;
        var kinds = If(network.Conditions.LostPerMille > 0 || network.Manner == StreamManner.Harsh, Disruption.MessageLoss)
            | If(network.Conditions.LatePerMille > 0 || network.Conditions.DelayMax > LinkConditions.Calm.DelayMax, Disruption.Latency);
        foreach (var other in cluster.UpNodes)
        {
            var isUnknown = node.IsReady && other.IsReady && !node.Members!.Members.ContainsKey(other.Id);
            kinds |= If(isUnknown || cluster.ArePartitioned(node, other), Disruption.Partition);
            kinds |= If(IsSlow(node, other) || IsSlow(other, node), Disruption.Latency);
        }

        return kinds;

        bool IsSlow(SimNode from, SimNode to) =>
            network.PacketCuts.Has(from.Index, to.Index) || network.Defects.Of(from.Index, to.Index).IsSlow;
    }

    private sealed record Interval(int Node, Disruption Kinds, TimeSpan From)
    {
        public TimeSpan To { get; set; } = From;
    }
}
