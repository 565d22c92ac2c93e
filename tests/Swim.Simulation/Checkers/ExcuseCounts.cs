namespace Swim.Simulation.Checkers;

/// <summary>How often each excuse was needed in a run.</summary>
internal sealed class ExcuseCounts
{
    private readonly HashSet<(string Name, object Subject)> _used = [];
    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);

    /// <summary>The number of subjects of each excuse that was used.</summary>
    public IReadOnlyDictionary<string, long> ByName => _counts;

    /// <summary>Counts equal subjects once, since checkers are asked repeatedly. Always true, so that it can end a condition.</summary>
    public bool Use(Excuse excuse, object subject)
    {
        if (_used.Add((excuse.Name, subject))) _counts[excuse.Name] = _counts.GetValueOrDefault(excuse.Name) + 1;
        return true;
    }
}
