using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Simulation.Nodes;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Limits;

/// <summary>One worker of <see cref="LimitedPool"/>. What it declares never changes, so a new declaration needs a new worker.</summary>
internal sealed class LimitedWorker : IWorkerHandlers
{
    private readonly Simulator _cluster;
    private readonly LimitedPool _pool;
    private readonly Func<string, HandlerLimits?> _limitsOf;
    private readonly SimWorker _process;

    public LimitedWorker(Simulator cluster, LimitedPool pool, int index, Func<string, HandlerLimits?> limitsOf, int slots, SimNode? home)
    {
        (_cluster, _pool, _limitsOf, Slots) = (cluster, pool, limitsOf, slots);
        _process = new SimWorker(cluster, index, this) { Home = home };
    }

    public int Slots { get; }

    /// <summary>The time of its latest connection, or null if it has never connected.</summary>
    public TimeSpan? ConnectedAt { get; private set; }

    public bool IsShuttingDown => _process.IsShuttingDown;

    public TimeSpan? ExitedAt => _process.ExitedAt;

    public HandlerLimits? LimitsOf(string tool) => _limitsOf(tool);

    public void ShutDown() => _process.ShutDown();

    public WorkerHello Hello(string id, IEnumerable<string> tokens)
    {
        ConnectedAt = _cluster.Elapsed;
        var handlers = LimitedPool.Tools
            .Select(tool => new HandlerOffer(tool, Timeout: TimeSpan.FromMinutes(5)) { Limits = LimitsOf(tool) });
        return new WorkerHello(id, [new ServedPool(LimitedPool.Name, Slots, [.. handlers])], [], [.. tokens]);
    }

    public void Run(SimAttempt attempt, SimNode node, Action<ToolOutcome?> end) => end(_pool.Run(this, attempt));
}
