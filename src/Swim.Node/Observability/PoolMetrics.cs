using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Swim.Core.Contract;
using Swim.Core.Scheduling;

namespace Swim.Node.Observability;

/// <summary>The metrics of the node's elastic pools and MCP servers, labeled with their names from the configuration files.</summary>
internal sealed class PoolMetrics
{
    private readonly ConcurrentDictionary<string, int> _processes = new();
    private readonly ConcurrentDictionary<string, int> _tools = new();
    private readonly Counter<long> _exits;
    private readonly Counter<long> _calls;

    public PoolMetrics(Meter meter)
    {
        // Labels: pool, reason
        // Watch: For any reason except `Idle`, see events 1302 and 1303.
        _exits = meter.CreateCounter<long>("swim_pool_exits_total",
            description: "Processes that exited. The reason is `Idle`, `Crashed`, `Hung`, `Silent` or `NotConnected`.");

        // Labels: server, outcome
        // Watch: If `Failed` or `Stopped` rises, check the tasks' errors.
        _calls = meter.CreateCounter<long>("swim_mcp_calls_total",
            description: "Finished calls. `Stopped` includes calls that timed out or were lost.");

        // Labels: pool
        // Watch: If it stays at the pool's `max`, raise that limit or add nodes.
        meter.CreateObservableGauge("swim_pool_processes", () => By("pool", _processes), description: "Worker processes in the pool.");

        // Labels: server
        // Watch: If it stays at 0, see event 1311.
        meter.CreateObservableGauge("swim_mcp_tools", () => By("server", _tools),
            description: "Tools that the server offers, or 0 while it is disconnected.");
    }

    public void AddPool(string pool)
    {
        Processes(pool, 0);
        foreach (var reason in Enum.GetValues<ExitReason>()) Exited(pool, reason, 0);
    }

    public void AddServer(string server)
    {
        Tools(server, 0);
        foreach (var outcome in Enum.GetValues<AttemptOutcomeKind>()) Called(server, outcome, 0);
    }

    public void Processes(string pool, int count) => _processes[pool] = count;

    public void Tools(string server, int count) => _tools[server] = count;

    public void Exited(string pool, ExitReason reason, int count = 1) =>
        _exits.Add(count, NodeMetrics.Label("pool", pool), NodeMetrics.Label("reason", reason.ToString()));

    public void Called(string server, AttemptOutcomeKind outcome, int count = 1) =>
        _calls.Add(count, NodeMetrics.Label("server", server), NodeMetrics.Label("outcome", outcome.ToString()));

    private static IEnumerable<Measurement<long>> By(string label, ConcurrentDictionary<string, int> counts) =>
        counts.Select(count => NodeMetrics.Labelled(count.Value, label, count.Key));
}
