namespace Swim.Node.Observability;

/// <summary>
/// A thread-safe set of up to 64 names, each of which expires after one minute. It is used to throttle repeated log entries, and to list
/// recent callers.
/// </summary>
internal sealed class RecentNames
{
    private const int Max = 64, LifeMs = 60_000;
    private readonly Dictionary<string, long> _addedAtByName = [];

    public IReadOnlyList<string> All
    {
        get
        {
            lock (_addedAtByName) return [.. RemoveExpired().Keys.Order(StringComparer.Ordinal)];
        }
    }

    /// <summary>Adds a name, or restarts its minute if it is already present.</summary>
    public void AddOrRefresh(string name)
    {
        lock (_addedAtByName)
        {
            if (_addedAtByName.ContainsKey(name) || RemoveExpired().Count < Max) _addedAtByName[name] = Environment.TickCount64;
        }
    }

    /// <summary>
    /// Adds a name. Returns false if the name is already present or the set is full, so it returns true at most once a minute for each
    /// name.
    /// </summary>
    public bool TryAdd(string name)
    {
        lock (_addedAtByName) return RemoveExpired().Count < Max && _addedAtByName.TryAdd(name, Environment.TickCount64);
    }

    private Dictionary<string, long> RemoveExpired()
    {
        foreach (var (name, addedAt) in _addedAtByName)
        {
            if (Environment.TickCount64 - addedAt > LifeMs) _addedAtByName.Remove(name);
        }

        return _addedAtByName;
    }
}
