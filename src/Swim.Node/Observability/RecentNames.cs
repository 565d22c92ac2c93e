namespace Swim.Node.Observability;

/// <summary>
/// A thread-safe set of up to 64 names, each of which expires after one minute. It is used to throttle repeated log entries, and to list
/// recent callers.
/// </summary>
internal sealed class RecentNames
{
    private const int Max = 64, LifeMs = 60_000;
    private readonly Dictionary<string, long> _noted = [];

    public IReadOnlyList<string> All
    {
        get
        {
            lock (_noted) return [.. Current().Keys.Order(StringComparer.Ordinal)];
        }
    }

    /// <summary>Adds a name, or restarts its minute if it is already present.</summary>
    public void Note(string name)
    {
        lock (_noted)
        {
            if (_noted.ContainsKey(name) || Current().Count < Max) _noted[name] = Environment.TickCount64;
        }
    }

    /// <summary>
    /// Adds a name. Returns false if the name is already present or the set is full, so it returns true at most once a minute for each
    /// name.
    /// </summary>
    public bool TryAdd(string name)
    {
        lock (_noted) return Current().Count < Max && _noted.TryAdd(name, Environment.TickCount64);
    }

    private Dictionary<string, long> Current()
    {
        foreach (var (name, at) in _noted)
        {
            if (Environment.TickCount64 - at > LifeMs) _noted.Remove(name);
        }

        return _noted;
    }
}
