namespace Swim.Simulation.Checkers;

/// <summary>All nodes have started and plan by that time of the run.</summary>
internal sealed class AllPlanInTimeChecker(TimeSpan deadline) : IChecker, IWatcher
{
    private readonly AllPlanChecker _allPlan = new();
    private bool _hasHeld;
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "AllPlanInTime";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        var lack = cluster.Nodes.All(static node => node.IsUp) ? _allPlan.FindViolation(cluster) : "not all have started";
        _hasHeld |= lack is null;
        if (!_hasHeld && cluster.Timeline.Ticks >= deadline.Ticks) _violation ??= $"{lack} after {deadline.TotalMilliseconds} ms";
    }
}
