using Swim.Core.Scheduling;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation.Workers;

/// <summary>
/// A worker in a node's own process, as in an application with an embedded node. It reaches only that node, without delay, and needs no
/// lease. It starts, pauses, drains and dies with the node's process.
/// </summary>
internal sealed class InProcessWorker : SimWorker, IObserver
{
    private readonly IWorkerHandlers? _handlers;
    private ProcessLife? _life;
    private WorkerStream? _drainedStream;

    /// <summary>Without <paramref name="handlers"/>, it serves all of <see cref="SimPool"/> with as many slots as the node has.</summary>
    public InProcessWorker(Simulator cluster, SimNode node, IWorkerHandlers? handlers = null)
        : base(cluster, node, $"p{node.Index}{(handlers is null ? "" : "h")}", handlers)
    {
        _handlers = handlers;
        cluster.World.Observers.Add(this);
        Start();
    }

    protected override int? Host => Node.Index;

    /// <summary>Gives each machine a worker for <see cref="SimPool"/>.</summary>
    public static void AddToEachNode(Simulator cluster) =>
        cluster.Workers.AddRange(cluster.Nodes.Select(node => new InProcessWorker(cluster, node)));

    /// <summary>Kills the node's process, and restarts it after that time.</summary>
    public override void Crash(TimeSpan away)
    {
        if (!Node.IsUp) return;
        Node.Crash(losesPower: false);
        Cluster.StartNode(Node.Index, away);
    }

    /// <summary>The connection can't go silent. It ends, as when the process runs out of memory, and reopens at the next tick.</summary>
    public override void Cut(TimeSpan away) => Disconnect();

    // The process is still being created, and may yet fail to start.
    void IObserver.OnRecovered(int node, long position)
    {
        if (node == Node.Index) Cluster.Post(EventKind.Worker, node, TimeSpan.Zero, Start);
    }

    void IObserver.OnCrashing(int node)
    {
        if (node != Node.Index || _life is null) return;
        Kill();
        _handlers?.ClearCache();
    }

    protected override WorkerHello PoolHello(string id, IEnumerable<string> tokens) => SimPool.FullHello(id, Node.Scheduler!.Slots, tokens);

    protected override void After(TimeSpan delay, Action happen) =>
        Cluster.Timeline.After(delay, new SimEvent(EventKind.Worker, Node.Index, _life, default, happen));

    private void Start()
    {
        if (Node.Process is not { Life: var life } || life == _life) return;
        _life = life;
        After(TimeSpan.Zero, OnTick);
    }

    private void OnTick()
    {
        After(Tick, OnTick);
        StopExpiredAttempts();
        if (Stream is null) Open(TimeSpan.Zero);
        if (!Node.Scheduler!.IsDraining || _drainedStream == Stream) return;
        _drainedStream = Stream;
        Stream!.Send(new WorkerDrains());
    }
}
