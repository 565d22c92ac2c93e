using Hangfire.Server;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;

namespace Swim.Hangfire.Storage;

/// <summary>
/// The base class of <c>SwimConnection</c>. It rejects, with an explanation, the operations that only Hangfire's own server or its
/// extensions use.
/// </summary>
internal abstract class UnsupportedConnection : JobStorageConnection
{
    public override IFetchedJob FetchNextJob(string[] queues, CancellationToken cancellationToken) => throw SwimStorage.NoServers();

    public override void AnnounceServer(string serverId, ServerContext context) => throw SwimStorage.NoServers();

    public override void RemoveServer(string serverId) => throw SwimStorage.NoServers();

    public override void Heartbeat(string serverId) => throw SwimStorage.NoServers();

    public override int RemoveTimedOutServers(TimeSpan timeOut) => throw SwimStorage.NoServers();

    public override string GetFirstByLowestScoreFromSet(string key, double fromScore, double toScore) =>
        throw UnsupportedException.ForData("set", key);

    public override TimeSpan GetSetTtl(string key) => throw UnsupportedException.ForData("set", key);

    public override void SetRangeInHash(string key, IEnumerable<KeyValuePair<string, string>> keyValuePairs) =>
        throw UnsupportedException.ForData("hash table", key);

    public override long GetHashCount(string key) => throw UnsupportedException.ForData("hash table", key);

    public override TimeSpan GetHashTtl(string key) => throw UnsupportedException.ForData("hash table", key);

    public override long GetListCount(string key) => throw UnsupportedException.ForData("list", key);

    public override List<string> GetAllItemsFromList(string key) => throw UnsupportedException.ForData("list", key);

    public override List<string> GetRangeFromList(string key, int startingFrom, int endingAt) =>
        throw UnsupportedException.ForData("list", key);

    public override TimeSpan GetListTtl(string key) => throw UnsupportedException.ForData("list", key);

    public override long GetCounter(string key) => throw UnsupportedException.ForData("counter", key);
}
