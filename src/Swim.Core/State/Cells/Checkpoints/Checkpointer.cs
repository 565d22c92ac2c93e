using System.Buffers;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Produces a checkpoint of the <c>CellStore</c> piece by piece, so that old log files can be deleted without pausing the node. A
/// checkpoint rewrites only the shards (files of 64 buckets) that have changed since the previous one, and writing them all is called a
/// round.
/// </summary>
/// <remarks>
/// Each piece is created between two inputs, so each bucket in it is consistent with one log position. The host requests the next piece
/// only after it has written the previous one, so at most one piece waits, however slow the disk is.
/// </remarks>
internal sealed class Checkpointer(CellStore store)
{
    /// <summary>A piece is closed once it reaches this size. A single larger bucket forms its own piece.</summary>
    public const int PieceBytes = 256 << 10;

    private readonly SortedSet<int> _remainingShards = [];

    // The buckets that had changed when the round began. The round rewrites every bucket in their shards.
    private SortedSet<int> _roundBuckets = [];
    private int _nextBucket;

    // The log position at which the round began.
    private long _basePosition;
    private bool _isFirstPiece;
    private bool _closesSegment;

    // The history files that had no live entries when the round began. They can be deleted once the round completes.
    private List<HistoryFile> _deadFiles = [];

    // The memory that archiving had freed when the round began. A restart from this checkpoint no longer needs it.
    private long _freedBytesAtStart;

    // The workflows whose payloads the current piece still refers to. Their memory stays accounted until the piece has been written.
    private List<WorkflowCells> _pinned = [];
    private ArrayBufferWriter<byte> _scratch = new();

    /// <summary>True while a round is in progress.</summary>
    public bool IsInProgress { get => store.History.IsCheckpointInProgress; private set => store.History.IsCheckpointInProgress = value; }

    /// <summary>Starts a round that covers everything that the log records up to <paramref name="position"/> wrote.</summary>
    public void Begin(long position)
    {
        Invariant.Holds(!IsInProgress, "one checkpoint is made at a time");
        (IsInProgress, _isFirstPiece, _basePosition, _nextBucket) = (true, true, position, 0);
        _roundBuckets = store.TakeDirtyBuckets();
        _closesSegment = store.Resources.Removals.BeginCheckpoint();
        _deadFiles = [.. store.History.All.Where(static file => file.IsDead)];
        _freedBytesAtStart = store.History.FreedBytes;
        _remainingShards.UnionWith(_roundBuckets.Select(Shards.Of));
    }

    /// <summary>
    /// Returns the next piece. <paramref name="position"/> is that of the latest log record, and the piece contains nothing later.
    /// </summary>
    public CheckpointPiece Next(long position)
    {
        Invariant.Holds(IsInProgress && (_isFirstPiece || _remainingShards.Count > 0), "a piece is taken from a round that has one");
        store.Resources.PinnedPayloads.Unpin(_pinned);
        var shard = _remainingShards.Count > 0 ? _remainingShards.Min : 0;
        var (blocks, endsShard) = _remainingShards.Count > 0 ? TakeBlocks(shard) : ([], false);
        if (endsShard) _remainingShards.Remove(shard);
        var piece = new CheckpointPiece(_basePosition, position, shard, blocks)
        {
            BeginsRound = _isFirstPiece,
            ClosesSegment = _isFirstPiece && _closesSegment,
            EndsShard = endsShard,
            EndsRound = _remainingShards.Count == 0,
            PacedBytes = MayDelay(blocks) ? blocks.Sum(static block => block.Bytes.Length) : 0,
            Meta = _remainingShards.Count == 0 ? store.EncodeMeta() : default,
        };
        _isFirstPiece = false;

        // `NamesHistory` marks a checkpoint that may refer to history files, so that a release that can't read those files rejects it.
        return piece.EndsRound && store.History.All.Except(_deadFiles).Any() ? piece with { NamesHistory = true } : piece;
    }

    /// <summary>Ends the round. If it didn't complete, its buckets are marked as changed again.</summary>
    public void End(bool isCompleted)
    {
        if (!isCompleted) store.MarkDirty(_roundBuckets);
        else store.History.UnreferencedFiles.AddRange(_deadFiles);
        if (isCompleted) store.Resources.Removals.OnCheckpointCompleted();
        // This also applies to a round that ran out of disk space. Otherwise, the next checkpoint would be requested at once.
        store.History.FreedBytes -= _freedBytesAtStart;
        store.Resources.PinnedPayloads.Unpin(_pinned);
        _remainingShards.Clear();
        _scratch = new();
        _roundBuckets = [];
        IsInProgress = false;
    }

    // A node that is short of memory or disk space may be waiting for the round, and the piece of a large bucket pins memory.
    private bool MayDelay(IReadOnlyList<CheckpointBlock> blocks) =>
        !_isFirstPiece && blocks is not BucketBlocks && !store.History.IsDiskNearlyFull
        && store.Resources.Shares.PressureAt(store.Resources.Memory.Bytes + store.History.FreedBytes) < MemoryPressure.Moderate;

    private (IReadOnlyList<CheckpointBlock> Blocks, bool EndsShard) TakeBlocks(int shard)
    {
        var blocks = new List<CheckpointBlock>();
        var bytes = 0;
        foreach (var number in Shards.BucketsOf(shard).Where(number => number >= _nextBucket))
        {
            if (bytes >= PieceBytes) return (blocks, false);
            var bucketBlocks = store.Find(number) is { } bucket ? new BucketBlocks(bucket, _scratch) : null;

            // A bucket with several blocks gets a piece to itself.
            if (bucketBlocks is { Count: > 1 } && blocks.Count > 0) return (blocks, false);
            _nextBucket = number + 1;
            if (bucketBlocks is null) continue;
            if (bucketBlocks.Count > 1)
            {
                _pinned = store.Resources.PinnedPayloads.Pin(store.Find(number)!, store.Resources.Shares.OfBuffer);
                return (bucketBlocks, false);
            }

            blocks.Add(bucketBlocks[0]);
            bytes += bucketBlocks[0].Bytes.Length;
        }

        return (blocks, true);
    }
}
