using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// The progress of repairing one bucket within a <c>RepairExchange</c>, on the node that opened the exchange. <c>Repairer</c> fetches the
/// bucket's missing cells page by page, by sending its causal context (the set of writes that it has seen). If the cells still differ
/// although the contexts are equal, it finds the difference with coded symbols (a compact encoding of the set of cells), or else fetches
/// the whole bucket. To "learn" the peer's context is to add it to the local context.
/// </summary>
internal sealed class BucketRepair(int bucket)
{
    /// <summary>
    /// The maximum number of sets of symbols that are decoded, including the first. If the peer starts over more often, the whole bucket is
    /// fetched instead.
    /// </summary>
    public const int SnapshotsMax = 3;

    private int _snapshotCount;

    // The value of `After` before the latest page.
    private CellKey? _previousAfter;

    public int Bucket => bucket;

    /// <summary>
    /// The number of the request that awaits a response, or 0. A response with another number is a duplicate, or belongs to an abandoned
    /// exchange.
    /// </summary>
    public long Request { get; set; }

    /// <summary>
    /// True if all cells are fetched regardless of the context, because the difference couldn't be decoded or the peer asked for this.
    /// </summary>
    public bool FetchesEverything { get; set; }

    /// <summary>True if the peer triggered this repair with a <c>RepairNudge</c>. No nudge is sent back then.</summary>
    public bool WasRequestedByPeer { get; init; }

    /// <summary>True if the peer has already been sent everything that it was missing, by its own repair or by a handoff.</summary>
    public bool IsPeerSupplied { get; private set; }

    /// <summary>
    /// True while the request for the next page is postponed, because too many other buckets are streaming or memory or disk space is
    /// short.
    /// </summary>
    public bool IsWaiting { get; set; }

    /// <summary>
    /// True if this node had no archived workflows in the bucket when the first page arrived. Null before the first page.
    /// </summary>
    public bool? IsFreshCopy { get; set; }

    /// <summary>
    /// True if a page had cells that aren't in its sender's context, which means that the sender is still copying the bucket itself.
    /// </summary>
    public bool IsFromPartialCopy { get; set; }

    /// <summary>
    /// True if cells of an earlier page were rejected. The sender's context then claims more than this node has, and must not be learned.
    /// </summary>
    public bool HasRejectedCells { get; set; }

    /// <summary>The size of the cells in the latest page that belong to workflows that are new here.</summary>
    public int NewBytes { get; set; }

    /// <summary>The time when the latest page arrived.</summary>
    public long LastPageTicks { get; set; }

    /// <summary>The last key of the pages merged so far, or null before the first page.</summary>
    public CellKey? After { get; private set; }

    /// <summary>Tracks the workflows that are fetched ahead of the regular pages. Null unless memory has run short.</summary>
    public DetourFetcher? Detours { get; set; }

    /// <summary>The peer's context at the first of several pages, or null while there has been at most one page.</summary>
    public DotContext? FirstPageContext { get; private set; }

    /// <summary>The digests of the cells that only the peer has, according to the coded symbols.</summary>
    public IReadOnlyList<ulong> RemoteOnlyDigests { get; private set; } = [];

    /// <summary>The digests of the cells that only this node has, according to the coded symbols.</summary>
    public IReadOnlyList<ulong> LocalOnlyDigests { get; private set; } = [];

    /// <summary>Finds the difference when the contexts don't reveal it. Null until coded symbols are used.</summary>
    public SymbolDecoder? Decoder { get; private set; }

    /// <summary>The peer's number for the set from which the received symbols were computed.</summary>
    public long Snapshot { get; private set; }

    /// <summary>
    /// True if the repair has already resorted to coded symbols or to fetching everything, so that nothing is left to try.
    /// </summary>
    public bool HasUsedFallback => FetchesEverything || Decoder is not null;

    public void MarkPeerSupplied() => IsPeerSupplied = true;

    /// <summary>Moves past a merged page that isn't the last. Returns false if the page makes no progress.</summary>
    public bool TryAdvance(RepairCells page, DotContext remoteContext)
    {
        if (page.Frame.Cells.Count == 0) return false;
        var key = page.Frame.Cells[^1].Key;
        if (After is { } after && key <= after) return false;
        FirstPageContext ??= remoteContext;
        (_previousAfter, After) = (After, key);
        return true;
    }

    /// <summary>
    /// Returns the context that may be learned with the last page. After several pages that is the context of the first page, because later
    /// writes may belong to pages that were already sent. Returns null if cells were rejected, or if <paramref name="remoteContext"/> shows
    /// that the peer has lost writes since.
    /// </summary>
    public DotContext? ContextToLearn(DotContext remoteContext)
    {
        if (FirstPageContext is null) return remoteContext;
        if (HasRejectedCells) return null;
        return remoteContext.Covers(FirstPageContext) ? FirstPageContext : null;
    }

    /// <summary>Starts again from the first page.</summary>
    public void Rewind()
    {
        (After, FirstPageContext, Detours) = (null, null, null);
        HasRejectedCells = false;
    }

    /// <summary>Moves back by one page, so that the latest page is requested again.</summary>
    public void RepeatLastPage() => After = _previousAfter;

    /// <summary>Continues where an interrupted repair of the same bucket with the same peer stopped.</summary>
    public void Resume(BucketRepair interrupted)
    {
        (After, FirstPageContext, FetchesEverything) = (interrupted.After, interrupted.FirstPageContext, interrupted.FetchesEverything);
        (_previousAfter, Detours, IsFreshCopy) = (interrupted._previousAfter, interrupted.Detours, interrupted.IsFreshCopy);
        HasRejectedCells = interrupted.HasRejectedCells;
    }

    /// <summary>Starts decoding a new set of symbols. Returns false if the peer has started over too often.</summary>
    public bool TryStartDecoding(IEnumerable<ulong> localDigests, long snapshot)
    {
        (Decoder, Snapshot) = (new SymbolDecoder(localDigests), snapshot);
        return ++_snapshotCount <= SnapshotsMax;
    }

    /// <summary>Stores the result after the symbols have been fully decoded.</summary>
    public void TakeDecodedDifference() => (RemoteOnlyDigests, LocalOnlyDigests) = ([.. Decoder!.Theirs], [.. Decoder.Mine]);
}
