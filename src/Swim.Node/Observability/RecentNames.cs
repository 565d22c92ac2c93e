namespace Swim.Node.Observability;

/// <summary>The names that were noted in the last minute. Beyond 64, further ones are dropped.</summary>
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

    /// <summary>Begins its minute anew.</summary>
    public void Note(string name)
    {
        lock (_noted)
        {
            if (_noted.ContainsKey(name) || Current().Count < Max) _noted[name] = Environment.TickCount64;
        }
    }

    /// <summary>True once a minute for a name.</summary>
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
