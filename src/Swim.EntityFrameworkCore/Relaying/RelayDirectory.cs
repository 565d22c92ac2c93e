using System.Collections.Concurrent;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>Tracks which databases an application relays, and wakes the right relay after a commit.</summary>
internal sealed class RelayDirectory
{
    private const int UnrelayedMax = 1_000;

    private readonly ConcurrentDictionary<DatabaseRelay, string> _databases = new();

    /// <summary>Raised when a row is committed to a database that has no relay yet.</summary>
    public event Action? FoundUnrelayed;

    /// <summary>The databases that have had such commits and haven't been checked yet, each with the type of its context.</summary>
    public ConcurrentDictionary<string, Type> Unrelayed { get; } = new();

    public bool Has(string database) => _databases.Any(one => one.Value == database);

    public bool Has(DatabaseRelay relay) => _databases.ContainsKey(relay);

    public void Set(DatabaseRelay relay, string database) => _databases[relay] = database;

    public void Remove(DatabaseRelay relay) => _databases.TryRemove(relay, out _);

    public void OnCommitted(string database, Type context)
    {
        if (_databases.FirstOrDefault(one => one.Value == database).Key is { } relay) relay.Wake();
        else if (Unrelayed.Count < UnrelayedMax && Unrelayed.TryAdd(database, context)) FoundUnrelayed?.Invoke();
    }
}
