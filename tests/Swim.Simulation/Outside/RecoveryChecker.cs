using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Outside;

/// <summary>After the heal, each node accepts a new job with a delay, and that job runs on time.</summary>
internal sealed class RecoveryChecker(Transcript transcript) : IChecker
{
    /// <summary>The delay of those jobs.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    /// <summary>A timer is on time if its handler has run within so long.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);

    public string Name => "NewWorkRunsOnTime";

    public bool IsEventual => true;

    /// <summary>The jobs that were sent, by the index of the node that was asked.</summary>
    public List<(int Node, string Effect, TimeSpan At)> Probes { get; } = [];

    public IEnumerable<SimNode> Unproven(Simulator cluster) =>
        cluster.Service.Where(node =>
            !node.HasLeft && !Probes.Exists(probe => probe.Node == node.Index && IsOnTime(probe.Effect, probe.At)));

    public string? FindViolation(Simulator cluster) =>
        Unproven(cluster).Select(static node => $"no new job through n{node.Index} has run on time").FirstOrDefault();

    private bool IsOnTime(string effect, TimeSpan sentAt) =>
        transcript.Calls.Find(call => call.Effect == effect) is { } call && (call.At - sentAt - Delay).Duration() <= Tolerance;
}
