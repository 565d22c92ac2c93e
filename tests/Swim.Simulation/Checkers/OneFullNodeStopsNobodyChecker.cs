using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Simulation.Evidence;

namespace Swim.Simulation.Checkers;

/// <summary>
/// While all other nodes are up and have room, one node without room gets no work rejected for more than a moment, and it never comes close
/// to running out of memory.
/// </summary>
internal sealed class OneFullNodeStopsNobodyChecker(Simulator cluster, int full) : IChecker, IWatcher, IObserver
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);

    private TimeSpan? _firstRejection;
    private string? _violation;

    public string Name => "OneFullNodeStopsNobody";

    public bool IsEventual => false;

    public string? FindViolation(Simulator cluster) => _violation;

    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
        if (reply is not Refused { Code: "DISK_FULL" or "MEMORY_FULL" } rejection || cluster.Nodes.Count < 3) return;
        if (cluster.Evidence.Disruptions.AffectedAnyNode(sentAt, cluster.Elapsed, Disruption.Crash)) _firstRejection = null;
        else if (sentAt - (_firstRejection ??= sentAt) > Moment)
            _violation ??= $"at {cluster.Elapsed}, work is rejected: {rejection.Message}";
    }

    public void Look(Simulator cluster)
    {
        if (cluster.Nodes[full].Replica is { } replica && replica.Internals().Store.Resources.Pressure >= MemoryPressure.Exhausted)
            _violation ??= $"at {cluster.Elapsed}, n{full} has {replica.HeldBytes} bytes in memory";
    }
}
