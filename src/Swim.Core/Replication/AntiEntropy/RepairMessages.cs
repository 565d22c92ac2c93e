using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Opens a repair (anti-entropy) exchange over the buckets that both nodes store. <paramref name="Root"/> is a hash over all of them, and a
/// receiver with the same hash responds that nothing differs. See <c>Repairer</c> for the protocol.
/// </summary>
internal sealed record RepairOpen(long Exchange, ulong Root) : PeerMessage
{
    /// <summary>
    /// Gets the buckets that the sender has just gained, or null. The receiver must report them even if its own ring doesn't assign them to
    /// the sender.
    /// </summary>
    public BucketSet? Asked { get; init; }

    /// <summary>
    /// Gets the groups of buckets that differ, in ascending order, for which the sender requests bucket digests. It is null in the first
    /// message of an exchange.
    /// </summary>
    public IReadOnlyCollection<int>? Groups { get; init; }

    /// <summary>
    /// True if the sender is one of two members and is draining (preparing to shut down). The message may then arrive after the
    /// announcement of its shutdown, and must not be taken as a sign that the sender is back.
    /// </summary>
    internal bool IsOfDrainingPartner { get; init; }
}

/// <summary>
/// Responds to a <c>RepairOpen</c> with one digest for each group of buckets, if the nodes share many buckets. The opener then requests the
/// bucket digests of the groups that differ.
/// </summary>
/// <param name="Exchange">The opener's number for the exchange.</param>
/// <param name="Digests">The digests of all groups in ascending order, as computed by <see cref="BucketGroups.DigestsOf"/>.</param>
/// <param name="Ring">The fingerprint of the ring by which the sender determined the shared buckets.</param>
/// <param name="WallMs">The sender's wall-clock time.</param>
internal sealed record RepairGroups(long Exchange, IReadOnlyList<ulong> Digests, ulong Ring, long WallMs) : PeerMessage
{
    /// <summary>
    /// Gets the opener's newest writer ID that the sender knows, or 0 if it knows none. An opener whose disk was restored from an old copy
    /// learns from it that its current ID is outdated.
    /// </summary>
    public ulong Newest { get; init; }
}

/// <summary>
/// Responds to a <c>RepairOpen</c> with a digest for each nonempty shared bucket, or only for the buckets in the requested groups.
/// </summary>
/// <param name="Exchange">The opener's number for the exchange.</param>
/// <param name="Equal">True if the root hashes are equal, so that nothing differs.</param>
/// <param name="Buckets">The digests, ordered by bucket. The list is empty if nothing differs.</param>
/// <param name="Ring">The fingerprint of the ring by which the sender determined the shared buckets.</param>
/// <param name="WallMs">The sender's wall-clock time.</param>
internal sealed record RepairDigests(long Exchange, bool Equal, IReadOnlyList<BucketDigest> Buckets, ulong Ring = 0, long WallMs = 0)
    : PeerMessage
{
    /// <summary>Gets the opener's newest writer ID that the sender knows, or 0 if it knows none.</summary>
    public ulong Newest { get; init; }
}

/// <summary>A hash of one bucket's cells and causal context. If it is equal on two nodes, the bucket needs no repair.</summary>
internal readonly record struct BucketDigest(int Bucket, ulong Digest);

/// <summary>
/// Requests a page of cells from a bucket that differs. The response is a <c>RepairCells</c> message with the cells, in key order, whose
/// writes aren't in <paramref name="Context"/> or whose digests are in <paramref name="Wants"/>.
/// </summary>
/// <param name="Request">The number of the request, which the response echoes. It is never 0.</param>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="Context">All writes that the sender has seen. An empty context requests every cell.</param>
/// <param name="After">The last key of the previous page, or null for the first page.</param>
/// <param name="Wants">The digests of cells that the sender is missing although it has seen their writes.</param>
internal sealed record RepairAsk(long Request, int Bucket, DotContext Context, CellKey? After, IReadOnlyList<ulong> Wants) : PeerMessage
{
    /// <summary>The sender's old open workflows. Before it responds, the receiver rejects those that it has already purged.</summary>
    internal IReadOnlyList<OldWorkflow> OldWorkflows { get; init; } = [];

    /// <summary>Returns true if the cell comes after the previous page, and the sender hasn't seen its write.</summary>
    internal bool IsMissing(Cell cell) => (After is not { } after || cell.Key > after) && !Context.Contains(cell.Dot);

    /// <summary>The maximum number of digests in <see cref="Wants"/>.</summary>
    public const int WantsMax = 16_384;
}

/// <summary>
/// Carries cells of one bucket. It is either the response to a <see cref="RepairAsk"/>, or sent unrequested to give a peer what it is
/// missing.
/// </summary>
/// <param name="Request">The number of the request, or 0 if the cells are unrequested.</param>
/// <param name="Frame">
/// The cells and the sender's causal context. The receiver may learn the context only after all pages are merged.
/// </param>
/// <param name="Digest">The digest of all cells that the sender has in the bucket.</param>
/// <param name="Last">False if more pages follow.</param>
internal sealed record RepairCells(long Request, DeltaFrame Frame, UInt128 Digest, bool Last) : PeerMessage
{
    /// <summary>
    /// Gets the context that the receiver last reported, whose cells were therefore left out. It is null in a response. A receiver that no
    /// longer has those writes, because it has dropped the bucket since, must merge only the cells and not the sender's context.
    /// </summary>
    public DotContext? Since { get; init; }

    /// <summary>
    /// Gets the system cells that pause the cluster or its pools, or null. They travel with the data, so that no node receives restored
    /// workflows without the pause.
    /// </summary>
    public DeltaFrame? Pause { get; init; }

    /// <summary>
    /// The sender's low-water mark for the bucket, or zero if it has none. Unknown workflows that are older than the mark count as deleted.
    /// </summary>
    internal HlcTimestamp LowWaterMark { get; init; }
}

/// <summary>
/// Requests coded symbols (<see cref="CodedSymbol"/>) over the digests of a bucket's cells. It is used when the cells differ although the
/// contexts are equal.
/// </summary>
/// <param name="Request">The number of the request, which the response echoes.</param>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="Snapshot">
/// The receiver's number for the set from which the earlier symbols were computed, or 0 in the first request.
/// </param>
/// <param name="From">The number of symbols that the sender already has.</param>
/// <param name="Count">The number of further symbols that it requests, up to <see cref="RepairSymbols.CountMax"/>.</param>
internal sealed record RepairSketchAsk(long Request, int Bucket, long Snapshot, int From, int Count) : PeerMessage;

/// <summary>
/// Responds to a <c>RepairSketchAsk</c> with coded symbols. If the requested snapshot no longer exists, the symbols start at index 0 of a
/// new snapshot.
/// </summary>
internal sealed record RepairSymbols(long Request, int Bucket, long Snapshot, int From, IReadOnlyList<CodedSymbol> Symbols) : PeerMessage
{
    /// <summary>The maximum number of symbols in one message, and in the whole repair of one bucket.</summary>
    public const int CountMax = 8_192;
}

/// <summary>
/// Tells the receiver to repair a bucket with the sender, which has more for it than one unrequested message can carry. If
/// <paramref name="Whole"/> is true, the receiver must request every cell.
/// </summary>
internal sealed record RepairNudge(int Bucket, bool Whole) : PeerMessage;
