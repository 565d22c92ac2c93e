using System.Collections.Concurrent;

namespace Swim.EntityFrameworkCore.Relaying;

/// <summary>Tracks which databases an application relays, and wakes the right relay after a commit.</summary>
internal sealed class RelayDirectory
{
    private const int UnrelayedMax = 1_000;

    private readonly ConcurrentDictionary<DatabaseRelay, string> _databaseByRelay = new();

    /// <summary>Raised when a row is committed to a database that has no relay yet.</summary>
    public event Action? FoundUnrelayed;

    /// <summary>The databases that have had such commits and haven't been checked yet, each with the type of its context.</summary>
    public ConcurrentDictionary<string, Type> Unrelayed { get; } = new();

    public bool Contains(string database) => _databaseByRelay.Any(entry => entry.Value == database);

    public bool Contains(DatabaseRelay relay) => _databaseByRelay.ContainsKey(relay);

    /// <summary>Returns a database that is relayed for a type of context, or null if none of its relays has started.</summary>
    public string? DatabaseOf(OutboxSetup setup) => _databaseByRelay.FirstOrDefault(entry => entry.Key.Setup == setup).Value;

    public void Set(DatabaseRelay relay, string database) => _databaseByRelay[relay] = database;

    public void Remove(DatabaseRelay relay) => _databaseByRelay.TryRemove(relay, out _);

    public void OnCommitted(string database, Type context)
    {
        if (_databaseByRelay.FirstOrDefault(entry => entry.Value == database).Key is { } relay) relay.Wake();
        else if (Unrelayed.Count < UnrelayedMax && Unrelayed.TryAdd(database, context)) FoundUnrelayed?.Invoke();
    }
}
