namespace Swim.Simulation.Checkers;

/// <summary>A node whose medium has not decayed finds every history file that its index names, also after a crash.</summary>
internal sealed class NoPackIsLostChecker : IChecker, IObserver, IWatcher
{
    private readonly HashSet<int> _decayed = [];
    private string? _violation;

    /// <inheritdoc/>
    public string Name => "NoPackIsLost";

    /// <inheritdoc/>
    public bool IsEventual => false;

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster) => _violation;

    /// <inheritdoc/>
    public void OnDiskCorrupted(int node) => _decayed.Add(node);

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        foreach (var node in cluster.UpNodes.Where(static node => node.Replica!.History.DamagedFiles > 0))
        {
            if (_decayed.Contains(node.Index)) cluster.Excuses.Use(Excuse.DiskDamaged, node.Index);
            else _violation ??= $"n{node.Index} cannot read a history file that it needs";
        }
    }
}
