using System.Buffers;
using Swim.Core.Primitives;

namespace Swim.Core.Storage;

/// <summary>
/// Manages a log's checkpoint files: the newest complete checkpoint, and the one that is being written (a round). A checkpoint consists of
/// shard files, each with up to 64 buckets, and a manifest that lists them. A round writes its files next to the current ones, and then
/// replaces the manifest atomically.
/// </summary>
internal sealed class CheckpointStore(IDisk disk, NodeId owner) : IDisposable
{
    private CheckpointManifest? _newest;

    // The shards in which recovery found damage, and that no round has rewritten yet.
    private SortedSet<int> _damaged = [];
    private SortedDictionary<int, ShardEntry> _round = [];
    private ShardWriter? _writer;
    private ArrayBufferWriter<byte> _buffer = new();

    // True if the manifest is lost. Shard files that no manifest lists are then the only copy of their data, until the next checkpoint.
    private bool _hasOrphans;

    /// <summary>The position up to which log records needn't be replayed, or 0 if there is no checkpoint.</summary>
    public long Base => _newest?.Base ?? 0;

    /// <summary>The position up to which the log was durable when the newest checkpoint was committed.</summary>
    public long Through => _newest?.Through ?? 0;

    /// <summary>The total size of the checkpoint's files.</summary>
    public long Bytes => _newest?.Shards.Values.Sum(static entry => entry.Bytes) ?? 0;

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
        if (_newest is null) return;
        if (_newest.Owner != owner) throw new CorruptLogException(CheckpointManifest.Name, 16, $"the checkpoint was written by node {_newest.Owner}, this is node {owner}");
        receiver.OnMeta(_newest.Meta);
        foreach (var (shard, entry) in _newest.Shards)
        {
            var damaged = new ShardReader(disk, owner, shard, entry).Read(receiver.OnBlock);
            if (damaged.Count == 0) continue;
            _damaged.Add(shard);
            DamagedBuckets += damaged.Count;
            foreach (var bucket in damaged) receiver.OnDamagedBucket(bucket);
        }
    }

    /// <summary>Deletes the shard files that the manifest doesn't list, such as those of an abandoned round.</summary>
    public void DeleteLeftovers()
    {
        ShardWriter.DeleteUnfinished(disk);
        if (_hasOrphans) return;
        var named = NamesOf(_newest);
        foreach (var name in disk.List().Where(name => Shards.IsName(name) && !named.Contains(name))) disk.Delete(name);
    }

    /// <summary>
    /// Writes a piece, and returns true if it committed the checkpoint. The log must be durable up to everything that the piece contains.
    /// </summary>
    public bool Write(CheckpointPiece piece, long durable)
    {
        if (piece.BeginsRound) GiveUp();
        if (piece.Blocks.Count > 0 || piece.EndsShard) WriteShard(piece);
        if (!piece.EndsRound) return false;
        Commit(piece, durable);
        return true;
    }

    /// <summary>Discards the current round, and frees its disk space. The newest checkpoint stays valid.</summary>
    public void GiveUp()
    {
        _writer?.Dispose();
        _writer = null;
        _round = [];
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
        _round[piece.Shard] = _writer.Complete();
        _writer = null;
    }

    private void Commit(CheckpointPiece piece, long durable)
    {
        Invariant.Holds(_writer is null, "a round ends with the end of a shard");
        Invariant.Holds(piece.Base > Base, "checkpoints go forward");
        // Otherwise, a record that isn't durable yet could survive a crash in one bucket, while its writes to other buckets are lost.
        Invariant.Holds(piece.Through <= durable, "a checkpoint is never ahead of the log");
        var shards = new SortedDictionary<int, ShardEntry>();
        foreach (var (shard, entry) in _newest?.Shards ?? new Dictionary<int, ShardEntry>()) shards[shard] = entry;
        foreach (var (shard, entry) in _round) shards[shard] = entry;
        disk.SyncDirectory();
        var next = new CheckpointManifest(owner, piece.Base, durable, shards, piece.Meta.ToArray()) { NamesHistory = piece.NamesHistory };
        next.Write(disk);
        KeepDamaged();
        _newest = next;
        KeepOrphans();
        GiveUp();
    }

    private bool TryReadManifest(Action<LogDamage, string> onDamage)
    {
        try
        {
            _newest = CheckpointManifest.TryRead(disk);
            if (_newest is not null || !IsManifestMissing()) return true;
            onDamage(new LogDamage(CheckpointManifest.Name, 0, 0, 1, 0, null), "the checkpoint is missing");
        }
        catch (CorruptLogException damage)
        {
            onDamage(new LogDamage(CheckpointManifest.Name, damage.Offset, 0, 1, 0, null), damage.What);
            DamagedFileCopy.Copy(disk, CheckpointManifest.Name);
        }

        return false;
    }

    // An unfinished first round also leaves shard files without a manifest, but then the log still starts at record 1.
    private bool IsManifestMissing() => disk.List().Any(Shards.IsName) && Segment.ListFirstPositions(disk) is [] or [> 1, ..];

    private void RecoverOrphans(LogReceiver receiver)
    {
        _hasOrphans = true;
        foreach (var name in disk.List())
        {
            if (Shards.TryParse(name) is { } part) new ShardReader(disk, owner, part.Shard, part.Position).Read(receiver.OnBlock);
        }
    }

    private void KeepOrphans()
    {
        if (!_hasOrphans) return;
        _hasOrphans = false;
        var named = NamesOf(_newest);
        foreach (var name in disk.List().Where(name => Shards.IsName(name) && !named.Contains(name))) DamagedFileCopy.Move(disk, name);
    }

    // Damaged files are renamed for manual inspection instead of being deleted, because they may be the only copy of their data.
    private void KeepDamaged()
    {
        foreach (var shard in _damaged.Where(_round.ContainsKey))
        {
            var name = Shards.NameOf(shard, _newest!.Shards[shard].Position);
            if (disk.List().Contains(name)) disk.Rename(name, Shards.DamagedNameOf(shard));
        }

        _damaged = [.. _damaged.Where(shard => !_round.ContainsKey(shard))];
    }

    private static HashSet<string> NamesOf(CheckpointManifest? manifest) =>
        [.. manifest?.Shards.Select(static entry => Shards.NameOf(entry.Key, entry.Value.Position)) ?? []];
}
