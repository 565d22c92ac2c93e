using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Crdt;
using Swim.Core.Primitives;
using Swim.Core.Replication.Collection;

namespace Swim.Core.Replication.Repair;

/// <summary>Opens a repair exchange over the buckets both hold. An answerer with the same <paramref name="Root"/> says that nothing differs.</summary>
public sealed record RepairOpen(long Exchange, ulong Root) : PeerMessage
{
    /// <summary>Buckets that the opener owns since the ring changed: to be told of whatever the answerer takes the ring for. Null for none.</summary>
    public BucketSet? Asked { get; init; }

    /// <summary>Ascending, the groups of buckets that differ, whose digests are asked for; null at first.</summary>
    public IReadOnlyCollection<int>? Groups { get; init; }

    /// <summary>True if the opener is one of two members, and drains. The message may then arrive after the news of its stop.</summary>
    internal bool IsOfDrainingPartner { get; init; }
}

/// <summary>
/// The answer where many buckets are shared: digests of the answerer's groups of buckets, all of them in ascending order. The opener asks for
/// those of the buckets in the groups that differ.
/// </summary>
/// <param name="Exchange">The opener's number.</param>
/// <param name="Digests">As <see cref="BucketGroups.DigestsOf"/> makes them.</param>
/// <param name="Ring">The fingerprint of the ring by which the answerer knows what is shared.</param>
/// <param name="WallMs">The answerer's wall clock.</param>
public sealed record RepairGroups(long Exchange, IReadOnlyList<ulong> Digests, ulong Ring, long WallMs) : PeerMessage
{
    /// <summary>The newest writer id of the opener that the answerer knows; 0 for none.</summary>
    public ulong Newest { get; init; }
}

/// <summary>Digests of the answerer's shared buckets that hold something, or of those in the groups asked for, ascending; none when the roots were equal.</summary>
/// <param name="Exchange">The opener's number.</param>
/// <param name="Equal">True when nothing differs.</param>
/// <param name="Buckets">The digests.</param>
/// <param name="Ring">The fingerprint of the ring by which the answerer knows what is shared.</param>
/// <param name="WallMs">The answerer's wall clock.</param>
public sealed record RepairDigests(long Exchange, bool Equal, IReadOnlyList<BucketDigest> Buckets, ulong Ring = 0, long WallMs = 0) : PeerMessage
{
    /// <summary>The newest writer id of the opener that the answerer knows; 0 for none.</summary>
    public ulong Newest { get; init; }
}

/// <summary>A bucket's digest within a repair exchange.</summary>
public readonly record struct BucketDigest(int Bucket, ulong Digest);

/// <summary>
/// The asker's part of a bucket that differs: answered with the cells whose writes are not in <paramref name="Context"/> or whose digest
/// is in <paramref name="Wants"/>, ascending by key, page by page.
/// </summary>
/// <param name="Request">The asker's number, which the answer names; never 0.</param>
/// <param name="Bucket">Which bucket.</param>
/// <param name="Context">All that the asker has seen; empty to be sent everything.</param>
/// <param name="After">The last key of the page before; null for the first page.</param>
/// <param name="Wants">Digests of cells that the asker lacks though it has seen their writes.</param>
public sealed record RepairAsk(long Request, int Bucket, DotContext Context, CellKey? After, IReadOnlyList<ulong> Wants) : PeerMessage
{
    /// <summary>Workflows of the asker. Those that the answerer has forgotten are refused before the answer is sent.</summary>
    internal IReadOnlyList<OldWorkflow> Old { get; init; } = [];

    /// <summary>True for a cell that is still to come, and whose write the asker has not seen.</summary>
    internal bool Lacks(Cell cell) => (After is not { } after || cell.Key > after) && !Context.Contains(cell.Dot);

    /// <summary>Most of <see cref="Wants"/>.</summary>
    public const int WantsMax = 16_384;
}

/// <summary>Cells of one bucket: an answer to <see cref="RepairAsk"/>, or what its asker sends back.</summary>
/// <param name="Request">The asker's number; 0 for what is sent back.</param>
/// <param name="Frame">The cells, and what the sender has seen: joined only once all pages are merged.</param>
/// <param name="Digest">The digest of all that the sender holds of the bucket.</param>
/// <param name="Last">False when more pages follow.</param>
public sealed record RepairCells(long Request, DeltaFrame Frame, UInt128 Digest, bool Last) : PeerMessage
{
    /// <summary>
    /// With what is sent back: all that the receiver had seen when it was last heard of, and whose cells are not sent therefore. One that
    /// gave the bucket away meanwhile learns nothing from the frame but its cells. Null in an answer.
    /// </summary>
    public DotContext? Since { get; init; }

    /// <summary>
    /// While the cluster is paused: the cell that says so. It comes with the data, so that no node has restored workflows without it.
    /// </summary>
    public DeltaFrame? Pause { get; init; }

    /// <summary>The sender's low-water mark of the bucket; zero for none.</summary>
    internal HlcTimestamp Floor { get; init; }
}

/// <summary>Asks for coded symbols over the digests of the cells of a bucket (<see cref="CodedSymbol"/>).</summary>
/// <param name="Request">The asker's number.</param>
/// <param name="Bucket">Which bucket.</param>
/// <param name="Snapshot">The answerer's number of the set that the symbols so far are of; 0 for none.</param>
/// <param name="From">How many symbols the asker has.</param>
/// <param name="Count">How many more it wants, up to <see cref="RepairSymbols.CountMax"/>.</param>
public sealed record RepairSketchAsk(long Request, int Bucket, long Snapshot, int From, int Count) : PeerMessage;

/// <summary>Coded symbols; from index 0 and of another snapshot where the one asked for is forgotten.</summary>
public sealed record RepairSymbols(long Request, int Bucket, long Snapshot, int From, IReadOnlyList<CodedSymbol> Symbols) : PeerMessage
{
    /// <summary>Most symbols in one message, and in all of one exchange.</summary>
    public const int CountMax = 8_192;
}

/// <summary>The sender has more of this bucket for the receiver than one message holds: ask for it. <paramref name="Whole"/>: for everything.</summary>
public sealed record RepairNudge(int Bucket, bool Whole) : PeerMessage;
