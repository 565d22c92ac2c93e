using System.Buffers;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Storage;

namespace Swim.Core.Cells;

/// <summary>
/// Gives the state piece by piece to the log's next checkpoint: the shards in which anything changed since the last one. Each piece is
/// made between two inputs, so each bucket in it stands as of one position of the log. The host asks for the next piece once the one
/// before is written: one waits at a time, however slow the disk.
/// </summary>
internal sealed class Checkpointer(CellStore store)
{
    /// <summary>A piece is closed once it holds this many bytes; a single larger bucket is one piece.</summary>
    public const int PieceBytes = 256 << 10;

    private readonly SortedSet<int> _left = [];
    private SortedSet<int> _round = [];
    private int _nextBucket;
    private long _base;
    private bool _begins;
    private List<HistoryFile> _dead = [];
    private long _freedBytes;
    private List<WorkflowCells> _loan = [];
    private ArrayBufferWriter<byte> _scratch = new();

    /// <summary>True while a round is under way.</summary>
    public bool IsUnderWay { get => store.History.IsCheckpointUnderWay; private set => store.History.IsCheckpointUnderWay = value; }

    /// <summary>Begins a round over all that the records up to <paramref name="position"/> wrote.</summary>
    public void Begin(long position)
    {
        Invariant.Holds(!IsUnderWay, "one checkpoint is made at a time");
        (IsUnderWay, _begins, _base, _nextBucket) = (true, true, position, 0);
        _round = store.TakeUnsaved();
        _dead = [.. store.History.All.Where(static file => file.IsDead)];
        _freedBytes = store.History.FreedBytes;
        _left.UnionWith(_round.Select(Shards.Of));
    }

    /// <summary>The next piece; it tells of nothing beyond <paramref name="position"/>, the last record so far.</summary>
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

    /// <summary>The round is over; unless it <paramref name="isCompleted"/>, what it was to save is unsaved still.</summary>
    public void End(bool isCompleted)
    {
        if (!isCompleted) store.ReturnUnsaved(_round);
        else store.History.Unnamed.AddRange(_dead);
        // Also after a round without room, or the next would be asked for at once.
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
