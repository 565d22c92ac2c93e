using Swim.Simulation.Faults;

namespace Swim.Simulation.Checkers;

/// <summary>A promise that holds at every moment until a fault for which the manual excuses it.</summary>
internal sealed class ExcusedChecker : IChecker, IWatcher
{
    private readonly IChecker _inner;
    private readonly Excuse _excuse;
    private readonly Predicate<Fault> _excuses;
    private string? _violation;

    public ExcusedChecker(Simulator cluster, IChecker inner, Excuse excuse, Predicate<Fault> excuses)
    {
        _inner = inner;
        _excuse = excuse;
        _excuses = excuses;
        if (inner is IObserver observer) cluster.World.Observers.Add(observer);
    }

    public string Name => _inner.Name;

    public bool IsEventual => false;

    public void Look(Simulator cluster)
    {
        (_inner as IWatcher)?.Look(cluster);
        FindViolation(cluster);
    }

    public string? FindViolation(Simulator cluster)
    {
        if (_violation is not null || _inner.FindViolation(cluster) is not { } wrong) return _violation;
        return cluster.Faults.Exists(_excuses) && cluster.Excuses.Use(_excuse, Name) ? null : _violation = wrong;
    }
}
