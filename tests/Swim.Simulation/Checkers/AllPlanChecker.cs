namespace Swim.Simulation.Checkers;

/// <summary>Every node that runs serves and plans: it has exchanged state with all others. One whose clock is off leaves that to them.</summary>
internal sealed class AllPlanChecker : IChecker
{
    /// <inheritdoc/>
    public string Name => "AllPlan";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => cluster.UpNodes
        .Where(static node => node.Replica is not { IsReady: true })
        .Where(node => !(node.Replica is { ClockOffByMs: not 0 } && cluster.Excuses.Use(Excuse.ClockIsOff, node.Index)))
        .Select(static node => $"n{node.Index} does not plan").FirstOrDefault();
}
