using System.Buffers;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Manages a log's checkpoint files: the newest complete checkpoint, and the one that is being written. A checkpoint consists of shard
/// files, each with up to 64 buckets, and a manifest that lists them. Writing one is called a round, and its data arrives in small pieces.
/// A round writes the changed shards next to the current files, and then replaces the manifest atomically.
/// </summary>
internal sealed class CheckpointStore(IDisk disk, NodeId owner) : IDisposable
{
    private CheckpointManifest? _manifest;

    // The shards in which recovery found damage, and that no round has rewritten yet.
    private SortedSet<int> _damagedShards = [];
    private SortedDictionary<int, ShardEntry> _writtenShards = [];
    private ShardWriter? _writer;
    private ArrayBufferWriter<byte> _buffer = new();

    // True if the manifest is lost. Shard files that no manifest lists are then the only copy of their data, until the next checkpoint.
    private bool _hasOrphans;

    /// <summary>The position up to which log records needn't be replayed, or 0 if there is no checkpoint.</summary>
    public long Base => _manifest?.Base ?? 0;

    /// <summary>The position up to which the log was durable when the newest checkpoint was committed.</summary>
    public long Through => _manifest?.Through ?? 0;

    /// <summary>The total size of the checkpoint's files.</summary>
    public long Bytes => _manifest?.Shards.Values.Sum(static entry => entry.Bytes) ?? 0;

    /// <summary>The number of buckets that couldn't be read.</summary>
    public int DamagedBuckets { get; private set; }

    /// <summary>
    /// Passes the newest checkpoint to the receiver. Throws if it belongs to another node or has another format. A damaged or missing
    /// manifest is reported to <paramref name="onDamage"/>, which either throws or marks every bucket as damaged. The shard files are then
    /// read without the manifest.
    /// </summary>
    public void Recover(LogReceiver receiver, Action<LogDamage, string> onDamage)
    {
        if (!TryReadManifest(onDamage)) RecoverOrphans(receiver);
        if (_manifest is null) return;
        if (_manifest.Owner != owner)
            // The offset, 16, is that of the owner's ID in the manifest.
            throw new CorruptLogException(
                CheckpointManifest.FileName, 16, $"the checkpoint was written by node {_manifest.Owner}, this is node {owner}");
        receiver.OnMeta(_manifest.Meta);
        foreach (var (shard, entry) in _manifest.Shards)
        {
            var damaged = new ShardReader(disk, owner, shard, entry).Read(receiver.OnBlock);
            if (damaged.Count == 0) continue;
            _damagedShards.Add(shard);
            DamagedBuckets += damaged.Count;
            foreach (var bucket in damaged) receiver.OnDamagedBucket(bucket);
        }
    }

    /// <summary>Deletes the shard files that the manifest doesn't list, such as those of an abandoned round.</summary>
    public void DeleteLeftovers()
    {
        ShardWriter.DeleteUnfinished(disk);
        if (_hasOrphans) return;
        var listedFiles = FileNamesOf(_manifest);
        foreach (var name in disk.List().Where(name => Shards.IsShardFileName(name) && !listedFiles.Contains(name))) disk.Delete(name);
    }

    /// <summary>
    /// Writes a piece, and returns true if it committed the checkpoint. The log must be durable up to everything that the piece contains.
    /// </summary>
    public bool Write(CheckpointPiece piece, long durablePosition)
    {
        if (piece.BeginsRound) DiscardRound();
        if (piece.Blocks.Count > 0 || piece.EndsShard) WriteShard(piece);
        if (!piece.EndsRound) return false;
        Commit(piece, durablePosition);
        return true;
    }

    /// <summary>Discards the current round, and frees its disk space. The newest checkpoint stays valid.</summary>
    public void DiscardRound()
    {
        _writer?.Dispose();
        _writer = null;
        _writtenShards = [];
        _buffer = new();
        DeleteLeftovers();
    }

    /// <inheritdoc/>
    public void Dispose() => _writer?.Dispose();

    private void WriteShard(CheckpointPiece piece)
    {
        _writer ??= new ShardWriter(disk, new ShardHeader(owner, piece.Base, piece.Shard));
        Invariant.Holds(_writer.Shard == piece.Shard, "one shard of a checkpoint is written after the other");
        _writer.Add(piece.Blocks, _buffer);
        if (!piece.EndsShard) return;
        _writtenShards[piece.Shard] = _writer.Complete();
        _writer = null;
    }

    private void Commit(CheckpointPiece piece, long durablePosition)
    {
        Invariant.Holds(_writer is null, "a round ends with the end of a shard");
        Invariant.Holds(piece.Base > Base, "checkpoints go forward");
        // `piece.Through` is the last record that the piece may reflect. If that record weren't durable yet, it could survive a crash in
        // one bucket, while its writes to other buckets are lost.
        Invariant.Holds(piece.Through <= durablePosition, "a checkpoint is never ahead of the log");
        var shards = new SortedDictionary<int, ShardEntry>();
        foreach (var (shard, entry) in _manifest?.Shards ?? new Dictionary<int, ShardEntry>()) shards[shard] = entry;
        foreach (var (shard, entry) in _writtenShards) shards[shard] = entry;
        disk.SyncDirectory();

        // The new manifest's `Through` is the durable position, which tells a later recovery how far the log must at least reach.
        var next = new CheckpointManifest(owner, piece.Base, durablePosition, shards, piece.Meta.ToArray())
        {
            UsesHistoryFiles = piece.NamesHistory,
        };
        next.Write(disk);
        PreserveDamaged();
        _manifest = next;
        PreserveOrphans();
        DiscardRound();
    }

    private bool TryReadManifest(Action<LogDamage, string> onDamage)
    {
        try
        {
            _manifest = CheckpointManifest.TryRead(disk);
            if (_manifest is not null || !IsManifestMissing()) return true;

            // No log record is lost, so the range of records (1 to 0) is empty. Null means that any bucket may be affected.
            onDamage(new LogDamage(CheckpointManifest.FileName, 0, 0, 1, 0, null), "the checkpoint is missing");
        }
        catch (CorruptLogException damage)
        {
            onDamage(new LogDamage(CheckpointManifest.FileName, damage.Offset, 0, 1, 0, null), damage.What);
            DamagedFileCopy.Copy(disk, CheckpointManifest.FileName);
        }

        return false;
    }

    // An unfinished first round also leaves shard files without a manifest, but then the log still starts at record 1.
    private bool IsManifestMissing() => disk.List().Any(Shards.IsShardFileName) && Segment.ListFirstPositions(disk) is [] or [> 1, ..];

    private void RecoverOrphans(LogReceiver receiver)
    {
        _hasOrphans = true;
        foreach (var name in disk.List())
        {
            if (Shards.TryParse(name) is { } part) new ShardReader(disk, owner, part.Shard, part.Position).Read(receiver.OnBlock);
        }
    }

    private void PreserveOrphans()
    {
        if (!_hasOrphans) return;
        _hasOrphans = false;
        var listedFiles = FileNamesOf(_manifest);
        foreach (var name in disk.List().Where(name => Shards.IsShardFileName(name) && !listedFiles.Contains(name)))
            DamagedFileCopy.Move(disk, name);
    }

    // Damaged files are renamed for manual inspection instead of being deleted, because they may be the only copy of their data.
    private void PreserveDamaged()
    {
        foreach (var shard in _damagedShards.Where(_writtenShards.ContainsKey))
        {
            var name = Shards.NameOf(shard, _manifest!.Shards[shard].Position);
            if (disk.List().Contains(name)) disk.Rename(name, Shards.DamagedNameOf(shard));
        }

        _damagedShards = [.. _damagedShards.Where(shard => !_writtenShards.ContainsKey(shard))];
    }

    private static HashSet<string> FileNamesOf(CheckpointManifest? manifest) =>
        [.. manifest?.Shards.Select(static entry => Shards.NameOf(entry.Key, entry.Value.Position)) ?? []];
}
