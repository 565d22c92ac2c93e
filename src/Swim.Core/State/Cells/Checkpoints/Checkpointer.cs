using System.Buffers;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Cells;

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

    private readonly SortedSet<int> _left = [];
    private SortedSet<int> _round = [];
    private int _nextBucket;
    private long _base;
    private bool _begins;

    // The history files that had no live entries when the round began. They can be deleted once the round completes.
    private List<HistoryFile> _dead = [];
    private long _freedBytes;

    // The workflows whose payloads the current piece shares.
    private List<WorkflowCells> _loan = [];
    private ArrayBufferWriter<byte> _scratch = new();

    /// <summary>True while a round is in progress.</summary>
    public bool IsUnderWay { get => store.History.IsCheckpointUnderWay; private set => store.History.IsCheckpointUnderWay = value; }

    /// <summary>Starts a round that covers everything that the log records up to <paramref name="position"/> wrote.</summary>
    public void Begin(long position)
    {
        Invariant.Holds(!IsUnderWay, "one checkpoint is made at a time");
        (IsUnderWay, _begins, _base, _nextBucket) = (true, true, position, 0);
        _round = store.TakeUnsaved();
        _dead = [.. store.History.All.Where(static file => file.IsDead)];
        _freedBytes = store.History.FreedBytes;
        _left.UnionWith(_round.Select(Shards.Of));
    }

    /// <summary>
    /// Returns the next piece. <paramref name="position"/> is that of the latest log record, and the piece contains nothing later.
    /// </summary>
    public CheckpointPiece Next(long position)
    {
        Invariant.Holds(IsUnderWay && (_begins || _left.Count > 0), "a piece is taken from a round that has one");
        store.Commons.Loans.End(_loan);
        var shard = _left.Count > 0 ? _left.Min : 0;
        var (blocks, isEnd) = _left.Count > 0 ? Fill(shard) : ([], false);
        if (isEnd) _left.Remove(shard);
        var piece = new CheckpointPiece(_base, position, shard, blocks) { BeginsRound = _begins, EndsShard = isEnd, EndsRound = _left.Count == 0, Meta = _left.Count == 0 ? store.EncodeMeta() : default };
        _begins = false;
        return piece.EndsRound && store.History.All.Except(_dead).Any() ? piece with { NamesHistory = true } : piece;
    }

    /// <summary>Ends the round. If it didn't complete, its buckets are marked as changed again.</summary>
    public void End(bool isCompleted)
    {
        if (!isCompleted) store.ReturnUnsaved(_round);
        else store.History.Unnamed.AddRange(_dead);
        // This also applies to a round that ran out of disk space. Otherwise, the next checkpoint would be requested at once.
        store.History.FreedBytes -= _freedBytes;
        store.Commons.Loans.End(_loan);
        _left.Clear();
        _scratch = new();
        _round = [];
        IsUnderWay = false;
    }

    private (IReadOnlyList<CheckpointBlock> Blocks, bool IsEnd) Fill(int shard)
    {
        var blocks = new List<CheckpointBlock>();
        var bytes = 0;
        foreach (var number in Shards.BucketsOf(shard).Where(number => number >= _nextBucket))
        {
            if (bytes >= PieceBytes) return (blocks, false);
            var own = store.Find(number) is { } bucket ? new BucketBlocks(bucket, _scratch) : null;

            // A bucket with several blocks gets a piece to itself.
            if (own is { Count: > 1 } && blocks.Count > 0) return (blocks, false);
            _nextBucket = number + 1;
            if (own is null) continue;
            if (own.Count > 1)
            {
                _loan = store.Commons.Loans.Lend(store.Find(number)!, store.Commons.Shares.OfBuffer);
                return (own, false);
            }

            blocks.Add(own[0]);
            bytes += own[0].Bytes.Length;
        }

        return (blocks, true);
    }
}
