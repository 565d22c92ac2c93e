using System.Runtime.InteropServices;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Simulation.Everything;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Experiments;

/// <summary>What one job or workflow costs on average, summed over all nodes.</summary>
/// <param name="Messages">Messages between nodes. Each part of a batch counts.</param>
/// <param name="Writes">See <see cref="StateHost.NetworkWrites"/>.</param>
/// <param name="Syncs">Disk syncs.</param>
/// <param name="Forwards">Commands that a node has passed to another node.</param>
/// <param name="Dispatches">Attempts that a planner has sent to another node.</param>
internal sealed record JobCounts(double Messages, double Writes, double Syncs, double Forwards, double Dispatches);

/// <summary>
/// Equal instances of an application, each with an embedded node and an in-process worker for <see cref="TimedHandlers"/>. Callers submit
/// to their own node with generated keys, and await the result. There are no faults.
/// </summary>
internal sealed class EmbeddedTrial : IObserver
{
    // Inputs queue up while a node is busy, so that it handles them in batches, as a real node does.
    private static readonly ProcessorCosts Costs = new(TimeSpan.FromMicroseconds(10), TimeSpan.FromMicroseconds(15));
    private static readonly TimeSpan SyncMax = TimeSpan.FromMilliseconds(0.5);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly Simulator _cluster;
    private readonly Prng _prng;

    // Each supply has the size that it reaches in a busy application.
    private readonly Dictionary<SimNode, KeySupply> _keys = [];
    private long _messages;
    private long _forwards;
    private long _dispatches;

    /// <summary>Forms the cluster. Each attempt of a handler takes <paramref name="duration"/>.</summary>
    public EmbeddedTrial(ulong seed, int nodes, TimeSpan duration)
    {
        var setups = Enumerable.Range(0, nodes).Select(index => NodeSetup.Generate(seed, index, nodes))
            .Select(static drawn => drawn with { Meta = drawn.Meta with { Zone = "" }, SyncMax = SyncMax });
        _cluster = new Simulator(seed, [.. setups]) { LookEvery = TimeSpan.FromMilliseconds(1) };
        _prng = _cluster.Draw("keys");
        var world = _cluster.World;
        (world.Costs, world.HasLongTurns, world.LogSizes) = (Costs, true, new CellLogOptions { SegmentBytes = 1 << 20 });
        world.Observers.Add(this);
        foreach (var node in _cluster.Nodes)
        {
            node.Start();
            _cluster.MethodWorkers.Add(new InProcessWorker(_cluster, node, new TimedHandlers(duration)));
        }

        RunUntil(() => _cluster.Nodes.All(node => node.Replica is { IsReady: true } ready && ready.Placement!.Map.Members.Length == nodes));
        _cluster.RunFor(2 * Settling);
    }

    /// <summary>The node and the time at which each attempt has started.</summary>
    public List<(int Node, TimeSpan At)> Starts { get; } = [];

    public TimeSpan Elapsed => _cluster.Elapsed;

    /// <summary>Runs that many workflows. The callers are spread over the nodes, and each submits again when it has its result.</summary>
    public JobCounts Run(byte[] document, int callers, int workflows) =>
        Run(document, [.. Enumerable.Range(0, callers).Select(caller => _cluster.Nodes[caller % _cluster.Nodes.Count])], workflows);

    /// <summary>Submits that many jobs at once to the first node, and awaits all of them.</summary>
    public JobCounts RunBurst(int jobs) => Run(TimedHandlers.Job, [.. Enumerable.Repeat(_cluster.Nodes[0], jobs)], jobs);

    void IObserver.OnSent(int from, int to, PeerMessage message)
    {
        _messages++;
        if (message is Forward) _forwards++;
        if (message is Dispatch) _dispatches++;
    }

    void IObserver.OnAssigned(SimAttempt attempt) => Starts.Add((attempt.Host!.Value, Elapsed));

    private JobCounts Run(byte[] document, List<SimNode> callers, int workflows)
    {
        var (submitted, finished, writes, syncs) = (0, 0, CountWrites(), CountSyncs());
        (_messages, _forwards, _dispatches) = (0, 0, 0);
        Starts.Clear();
        callers.ForEach(SubmitNext);
        RunUntil(() => finished == workflows);
        return new JobCounts(Each(_messages), Each(CountWrites() - writes), Each(CountSyncs() - syncs), Each(_forwards), Each(_dispatches));

        double Each(long total) => (double)total / workflows;

        void SubmitNext(SimNode node)
        {
            if (submitted++ >= workflows) return;
            var key = NextKey(node);
            var id = WorkflowId.FromKey(Caller.Namespace, key, document, []);
            Await(node, new SubmitCommand(id, Caller.Namespace, key, document, default, AckLevel.K), () =>
            {
                finished++;
                SubmitNext(node);
            });
        }
    }

    private string NextKey(SimNode node)
    {
        if (_keys.GetValueOrDefault(node)?.TryTake(node.Replica!.PreferredBuckets) is { } key) return key;
        var values = new Guid[KeySupply.CountMax];
        foreach (ref var word in MemoryMarshal.Cast<Guid, ulong>(values.AsSpan())) word = _prng.NextUInt64();
        _keys[node] = new KeySupply(Caller.Namespace, values);
        return NextKey(node);
    }

    private void Await(SimNode node, WorkflowCommand command, Action onSuccess) =>
        _cluster.Post(EventKind.Client, node.Index, TimeSpan.Zero, () => node.Ask(command, reply =>
        {
            if (reply is Submitted { Acked: >= AckLevel.K }) Await(node, new GetCommand(Caller.Namespace, command.Id, Timeout), onSuccess);
            else if (reply is Shown { View.State: WorkflowState.Succeeded }) onSuccess();
            else throw new InvalidOperationException($"A caller of {command.Id} got the reply {reply}.");
        }));

    private long CountWrites() => _cluster.Nodes.Sum(static node => node.Process!.State.NetworkWrites);

    private long CountSyncs() => _cluster.Nodes.Sum(static node => node.Syncs);

    private void RunUntil(Func<bool> condition)
    {
        if (!_cluster.RunUntil(condition, Timeout)) throw new TimeoutException($"The simulated cluster didn't finish within {Timeout}.");
    }
}
