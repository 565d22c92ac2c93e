using Hangfire.Storage;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Storage;

/// <summary>
/// The base class of <c>SwimTransaction</c>. It ignores the writes with which Hangfire maintains its indexes, statistics and expiry, and
/// rejects the writes of extensions.
/// </summary>
internal abstract class UnsupportedTransaction : JobStorageTransaction
{
    private static readonly string[] OwnSets = ["schedule", "awaiting", SwimConnection.RetrySet, SwimConnection.RecurringSet];

    // The cluster's retention period decides when a job expires.
    public override void ExpireJob(string jobId, TimeSpan expireIn)
    {
    }

    public override void PersistJob(string jobId)
    {
    }

    public override void AddToSet(string key, string value) => RequireOwnSet(key);

    public override void AddToSet(string key, string value, double score) => RequireOwnSet(key);

    public override void RemoveFromSet(string key, string value) => RequireOwnSet(key);

    public override void IncrementCounter(string key) => RequireOwnCounter(key);

    public override void IncrementCounter(string key, TimeSpan expireIn) => RequireOwnCounter(key);

    public override void DecrementCounter(string key) => RequireOwnCounter(key);

    public override void DecrementCounter(string key, TimeSpan expireIn) => RequireOwnCounter(key);

    public override void InsertToList(string key, string value) => throw UnsupportedException.ForData("list", key);

    public override void RemoveFromList(string key, string value) => throw UnsupportedException.ForData("list", key);

    public override void TrimList(string key, int keepStartingFrom, int keepEndingAt) => throw UnsupportedException.ForData("list", key);

    public override void ExpireList(string key, TimeSpan expireIn) => throw UnsupportedException.ForData("list", key);

    public override void PersistList(string key) => throw UnsupportedException.ForData("list", key);

    public override void AddRangeToSet(string key, IList<string> items) => throw UnsupportedException.ForData("set", key);

    public override void RemoveSet(string key) => throw UnsupportedException.ForData("set", key);

    public override void ExpireSet(string key, TimeSpan expireIn) => throw UnsupportedException.ForData("set", key);

    public override void PersistSet(string key) => throw UnsupportedException.ForData("set", key);

    public override void ExpireHash(string key, TimeSpan expireIn) => throw UnsupportedException.ForData("hash table", key);

    public override void PersistHash(string key) => throw UnsupportedException.ForData("hash table", key);

    private static void RequireOwnSet(string key)
    {
        if (!OwnSets.Contains(key)) throw UnsupportedException.ForData("set", key);
    }

    private static void RequireOwnCounter(string key)
    {
        if (!key.StartsWith("stats:", StringComparison.Ordinal)) throw UnsupportedException.ForData("counter", key);
    }
}
