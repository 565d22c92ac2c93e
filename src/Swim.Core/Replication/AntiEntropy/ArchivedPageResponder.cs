using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Serves the repair requests of a peer that may be missing archived cells, on behalf of <c>RepairResponder</c>. Archived cells are on
/// disk, in archive entries that each hold one workflow tree. This class loads entries in ID order until it has something to send or
/// reaches the end of the bucket. The page (one response's worth of cells) is then built from memory, up to the first entry that isn't
/// loaded.
/// </summary>
internal sealed class ArchivedPageResponder(
    TurnContext turn, CellStore store, ArchiveLoader loader, ArchivedPageResponder.PageSender sendPage)
{
    // This limit on one read job lets other reads run in between.
    private const int EntriesPerJobMax = 4_096;

    // There is one request for each peer and bucket. A later request replaces an earlier one.
    private readonly Dictionary<(NodeId Peer, int Bucket), PendingRequest> _pendingRequests = [];

    /// <summary>
    /// Sends a page of the cells whose ID prefix is below <c>prefixEnd</c>. Returns false if that page would be empty but not the last.
    /// </summary>
    public delegate bool PageSender(NodeId to, RepairAsk request, int prefixEnd);

    public void OnPageRequest(NodeId from, RepairAsk request)
    {
        var isNew = !_pendingRequests.ContainsKey((from, request.Bucket));
        var pending = new PendingRequest(request);

        // The next page of a large workflow may be in memory already, and is then sent without a read.
        if (isNew && ContinuesLargeWorkflow(request) && TrySendPage(from, pending, new ArchiveReadResult([], [], []))) return;
        _pendingRequests[(from, request.Bucket)] = pending;
        if (isNew) StartRead(from, request.Bucket);
    }

    // Without this check, each page of a large workflow would load one more archive entry that isn't needed yet, until those entries fill
    // the memory.
    private bool ContinuesLargeWorkflow(RepairAsk request) =>
        request.After is { } after && store.Find(request.Bucket)?.Find(after.Workflow)?.MemoryBytes > DeltaFrame.CellsBytesMax;

    private void StartRead(NodeId from, int bucket)
    {
        PendingRequest? pending = null;
        loader.LoadInBackground(() => CreateReadJob(pending = _pendingRequests[(from, bucket)]), read => OnRead(from, pending!, read));
    }

    private ReadArchiveEntries CreateReadJob(PendingRequest pending)
    {
        var (request, bucket) = (pending.Request, store.Find(pending.Request.Bucket));
        List<ArchiveAddress> missing = bucket?.Archive is { } archive
            ? [.. EntriesToLoad(pending, bucket).Select(archive.AddressOf).Distinct().Take(EntriesPerJobMax)]
            : [];
        return new ReadArchiveEntries(missing, loader.Options.StepBytes) { IsWanted = request.IsMissing };
    }

    private void OnRead(NodeId from, PendingRequest pending, ArchiveReadResult? read)
    {
        var key = (from, pending.Request.Bucket);
        var isOutdated = _pendingRequests[key] != pending;
        // After a failure no response is sent, and the peer restarts its exchange when that times out.
        var hasFailed = read is null or { IsOutOfMemory: true } || read.Unreadable.Exists(static address => address.IsAlive)
            || turn.IsDiskFull;

        // Sends the page if possible. Another read follows if a newer request has replaced this one, or if there was nothing to send yet.
        if (isOutdated || (!hasFailed && !TrySendPage(from, pending, read!))) StartRead(from, key.Bucket);
        else _pendingRequests.Remove(key);
    }

    private bool TrySendPage(NodeId to, PendingRequest pending, ArchiveReadResult read)
    {
        pending.Unwanted.UnionWith(read.Unwanted);
        if (store.Find(pending.Request.Bucket) is not { Archive: { } archive } bucket)
            return sendPage(to, pending.Request, IndexEntry.PrefixEnd);
        var end = EntriesToLoad(pending, bucket).Select(static entry => entry.Prefix).FirstOrDefault(IndexEntry.PrefixEnd);
        if (sendPage(to, pending.Request, end)) return true;
        pending.Skipped.UnionWith(archive.IndexEntriesFrom(pending.FirstPrefix).TakeWhile(entry => entry.Prefix < end));
        return false;
    }

    private static IEnumerable<IndexEntry> EntriesToLoad(PendingRequest pending, Bucket bucket) =>
        from entry in bucket.Archive!.IndexEntriesFrom(pending.FirstPrefix)
        where !pending.Skipped.Contains(entry)
        let address = bucket.Archive.AddressOf(entry)
        where !bucket.IsLoaded(address) && !pending.Unwanted.Contains(address)
        select entry;

    private sealed class PendingRequest(RepairAsk request)
    {
        public RepairAsk Request => request;

        /// <summary>The leading bits of the ID at which the page starts. The archive's index is sorted by this prefix.</summary>
        public int FirstPrefix => request.After is { } after ? IndexEntry.PrefixOf(after.Workflow.Place) : 0;

        /// <summary>The archive entries that contain no cell that the peer is missing.</summary>
        public HashSet<ArchiveAddress> Unwanted { get; } = [];

        /// <summary>
        /// The index entries at which there was nothing to send, although their archive entry has missing cells under other IDs.
        /// </summary>
        public HashSet<IndexEntry> Skipped { get; } = [];
    }
}
