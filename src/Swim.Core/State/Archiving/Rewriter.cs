using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;

namespace Swim.Core.Sealing;

/// <summary>
/// Compacts history files that are damaged or contain obsolete archive entries. History files are immutable, so it unarchives a file's live
/// entries a few at a time. The archiver then writes them to a new file, and the old file can be deleted.
/// </summary>
internal sealed class Rewriter(ReplicaCall call, CellStore store, MemoryRoom room, PackLoads loads)
{
    private const int BucketsAtOnce = 256;
    private const int PacksAtOnce = 1_024;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    // When each file is due for compaction, by file number.
    private readonly SortedDictionary<int, long> _dueTicks = [];

    // The files that still had live entries after a compaction.
    private readonly HashSet<int> _tried = [];
    private readonly Queue<PackAddress> _left = [];
    private HistoryFile? _file;
    private int _nextBucket;
    private long? _lookTicks;
    private bool _isBusy;

    /// <summary>Chooses a file if none is being compacted, and unarchives its next batch of entries.</summary>
    public void Tend()
    {
        if (_isBusy || store.History.IsBehind || store.Commons.IsTight) return;
        if (_file is null) ChooseFile();
        if (_file is null) return;
        for (var end = Math.Min(_nextBucket + BucketsAtOnce, Buckets.Count); _nextBucket < end && _left.Count < PacksAtOnce; _nextBucket++)
        {
            foreach (var address in store.Find(_nextBucket)?.Sealed?.In(_file) ?? []) _left.Enqueue(address);
        }

        if (_left.Count > 0) ThawSome();
        else if (_nextBucket == Buckets.Count) EndFile();
    }

    private void ChooseFile()
    {
        if (call.Now.Ticks < _lookTicks) return;
        var isFirstLook = _lookTicks is null;
        _lookTicks = call.Now.After(LookPeriod);
        foreach (var file in store.History.All)
        {
            if (file is { AliveCount: > 0, IsFilling: false } && PatienceWith(file, isFirstLook) is { } patience)
                _dueTicks[file.Number] = Math.Min(_dueTicks.GetValueOrDefault(file.Number, long.MaxValue), call.Now.After(patience));
            if (file.IsDead) Forget(file);
            else if (_dueTicks.GetValueOrDefault(file.Number, long.MaxValue) <= call.Now.Ticks) _file ??= file;
        }

        _nextBucket = 0;
    }

    // Returns how long to wait before compacting a file, or null if it needs no compaction. A file's entries mostly expire together, so
    // waiting avoids most rewrites. The first check uses the short delay, because entries may have been obsolete long before startup.
    private TimeSpan? PatienceWith(HistoryFile file, bool isFirstLook)
    {
        var (whole, brief) = (loads.Options.RewriteAfter, loads.Options.RewriteAfter / 20);
        if (_tried.Contains(file.Number)) return brief;
        if (file is not { IsDamaged: false, Table: { } table }) return TimeSpan.Zero;
        if (file.AliveCount == table.Packs) return null;
        if (room.IsDiskShort && file.AliveCount <= table.Packs * 0.9) return TimeSpan.Zero;
        return isFirstLook || file.AliveCount <= table.Packs / 2 ? brief : whole;
    }

    private void ThawSome()
    {
        _isBusy = true;
        var (file, job) = (_file!, new ReadPacks([.. _left.Take(PacksAtOnce)], loads.Options.StepBytes));
        loads.LoadInBackground(() => job, read =>
        {
            _isBusy = false;
            var buckets = new SortedSet<int>();
            for (var left = read?.Count ?? job.Addresses.Count; left > 0; left--) buckets.Add(_left.Dequeue().Bucket);
            foreach (var bucket in buckets) store.Find(bucket)?.Thaw(address => address.File == file);
        });
    }

    // Any entries that remain couldn't be read. The file is tried again later, because it may be repaired in the meantime.
    private void EndFile()
    {
        Forget(_file!);
        if (!_file!.IsDead) _tried.Add(_file.Number);
        (_file, _lookTicks) = (null, 0);
    }

    private void Forget(HistoryFile file)
    {
        _dueTicks.Remove(file.Number);
        _tried.Remove(file.Number);
    }
}
