using Hangfire.Storage;
using static Swim.Hangfire.Storage.ForwardingConnection;

namespace Swim.Hangfire.Storage;

/// <summary>
/// The base class of <c>SwimTransaction</c>. It collects the writes of filters and extensions for the application's Hangfire storage, and
/// holds the transaction's locks.
/// </summary>
internal abstract class ForwardingTransaction(SwimStorage storage, SwimConnection connection) : JobStorageTransaction
{
    private readonly List<Action<IWriteOnlyTransaction>> _writes = [];
    private readonly Stack<IDisposable> _locks = [];
    private readonly HashSet<string> _keys = [];

    protected SwimStorage Storage => storage;

    protected SwimConnection Connection => connection;

    protected bool HasForwardedWrites => _keys.Count > 0;

    /// <summary>Gets the last of Hangfire's own sets and counters that was written. The adapter derives those from its jobs.</summary>
    protected string? OwnKey { get; private set; }

    public override void AcquireDistributedLock(string resource, TimeSpan timeout) =>
        _locks.Push(connection.AcquireDistributedLock(resource, timeout));

    public override void AddToSet(string key, string value) => WriteToSet(key, inner => inner.AddToSet(key, value));

    public override void AddToSet(string key, string value, double score) => WriteToSet(key, inner => inner.AddToSet(key, value, score));

    public override void RemoveFromSet(string key, string value) => WriteToSet(key, inner => inner.RemoveFromSet(key, value));

    public override void AddRangeToSet(string key, IList<string> items)
    {
        List<string> copy = [.. items];
        Write(Set, key, inner => Extended(inner).AddRangeToSet(key, copy));
    }

    public override void RemoveSet(string key) => Write(Set, key, inner => Extended(inner).RemoveSet(key));

    public override void ExpireSet(string key, TimeSpan expireIn) => Write(Set, key, inner => Extended(inner).ExpireSet(key, expireIn));

    public override void PersistSet(string key) => Write(Set, key, inner => Extended(inner).PersistSet(key));

    public override void IncrementCounter(string key) => Count(key, inner => inner.IncrementCounter(key));

    public override void IncrementCounter(string key, TimeSpan expireIn) => Count(key, inner => inner.IncrementCounter(key, expireIn));

    public override void DecrementCounter(string key) => Count(key, inner => inner.DecrementCounter(key));

    public override void DecrementCounter(string key, TimeSpan expireIn) => Count(key, inner => inner.DecrementCounter(key, expireIn));

    public override void InsertToList(string key, string value) => Write(List, key, inner => inner.InsertToList(key, value));

    public override void RemoveFromList(string key, string value) => Write(List, key, inner => inner.RemoveFromList(key, value));

    public override void TrimList(string key, int keepStartingFrom, int keepEndingAt) =>
        Write(List, key, inner => inner.TrimList(key, keepStartingFrom, keepEndingAt));

    public override void ExpireList(string key, TimeSpan expireIn) => Write(List, key, inner => Extended(inner).ExpireList(key, expireIn));

    public override void PersistList(string key) => Write(List, key, inner => Extended(inner).PersistList(key));

    public override void SetRangeInHash(string key, IEnumerable<KeyValuePair<string, string>> keyValuePairs)
    {
        var copy = keyValuePairs.ToList();
        Write(Hash, key, inner => inner.SetRangeInHash(key, copy));
    }

    public override void RemoveHash(string key) => Write(Hash, key, inner => inner.RemoveHash(key));

    public override void ExpireHash(string key, TimeSpan expireIn) => Write(Hash, key, inner => Extended(inner).ExpireHash(key, expireIn));

    public override void PersistHash(string key) => Write(Hash, key, inner => Extended(inner).PersistHash(key));

    public override void Dispose()
    {
        ReleaseLocks();
        base.Dispose();
    }

    protected void CommitForwardedWrites() => connection.ForwardWrites(_writes, _keys);

    /// <summary>Adds one of the adapter's own writes to the application's storage.</summary>
    protected void AddOwnWrite(Action<IWriteOnlyTransaction> write) => _writes.Add(write);

    protected void ReleaseLocks()
    {
        if (!_locks.TryPop(out var last)) return;
        using (last) ReleaseLocks();
    }

    private static JobStorageTransaction Extended(IWriteOnlyTransaction inner) =>
        inner as JobStorageTransaction ?? throw JobStorageFeatures.GetNotSupportedException(JobStorageFeatures.ExtendedApi);

    private void WriteToSet(string key, Action<IWriteOnlyTransaction> write)
    {
        if (OwnKeys.IsSet(key)) OwnKey = key;
        else Write(Set, key, write);
    }

    private void Count(string key, Action<IWriteOnlyTransaction> write)
    {
        if (OwnKeys.IsCounter(key)) OwnKey = key;
        else Write(Counter, key, write);
    }

    private void Write(string kind, string key, Action<IWriteOnlyTransaction> write)
    {
        connection.RequireForwardable(kind, key);
        _writes.Add(write);
        _keys.Add(key);
    }
}
