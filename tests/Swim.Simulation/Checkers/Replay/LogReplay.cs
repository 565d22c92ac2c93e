using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Disk;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Checkers.Replay;

/// <summary>Recovers a store from a copy of a running node's disk, and compares it with the node's memory. Used once.</summary>
internal sealed class LogReplay(Simulator cluster, SimNode node)
{
    private readonly CellStore _store = new(new HybridLogicalClock());
    private readonly HashSet<int> _damaged = [];

    /// <summary>Describes the first difference, or returns null.</summary>
    /// <param name="durable">The position up to which the log was reported as durable.</param>
    /// <param name="pending">The records after that position, which the disk may not have yet.</param>
    public string? FindDifference(long durable, IEnumerable<ReadOnlyMemory<byte>> pending)
    {
        var position = Recover(CopyDisk());
        if (position < durable) return $"{durable} records were reported as durable, but the disk has only {position}";
        foreach (var record in pending.Skip((int)(position - durable))) _store.Recover(record);

        var memory = node.Replica!;
        if (memory.Writer != _store.Writer) return $"the writer ID is {memory.Writer} in memory and {_store.Writer} after replay";
        var empty = new Bucket(0);
        for (var number = 0; number < Buckets.CountOfAll; number++)
        {
            var (held, replayed) = (memory.FindInMemory(number) ?? empty, _store.Find(number) ?? empty);
            if (held == replayed) continue;
            var difference = BucketComparison.FindDifference(
                held, replayed, node.ArchiveCopies, cell => IsExpiredAndArchived(replayed, cell) || HasExpiredUnread(held, cell));
            if (difference is null) continue;
            if (!IsDamaged(number) && !HasGivenUpEntry(held)) return $"in bucket {number}, {difference}";
            cluster.Excuses.Use(Excuse.DiskDamaged, (node.Index, number));
        }

        return null;
    }

    // A history file that a fault has deleted stays in the durable image until the directory is synced.
    private SimDisk CopyDisk()
    {
        var deleted = node.DamagedHistory.Except(node.Disk.List()).ToHashSet();
        var copy = new SimDisk();
        copy.Load(new SimDiskImage([.. node.Disk.Save().Files.Where(file => !deleted.Contains(file.Key))]), static _ => false);
        return copy;
    }

    private long Recover(SimDisk disk)
    {
        var receiver = _store.Receiver;
        receiver = receiver with
        {
            OnDamagedBucket = receiver.OnDamagedBucket + (bucket => _damaged.Add(bucket)),
            OnAllDamaged = receiver.OnAllDamaged + (() => _damaged.UnionWith(Enumerable.Range(0, Buckets.CountOfAll))),
        };
        _store.ReadHistoryFrom(disk);
        var options = cluster.World.LogSizes with { Owner = node.Id, AcceptsDamage = node.DecayCount > 0, Level = ClusterVersion.Trial };
        using var log = CellLog.Open(disk, options, receiver, out _);
        return log.Position;
    }

    // If a reused key has another child at the same place in memory, a replay doesn't load the old child's tombstone to drop it. The
    // tombstone stays in its history file, and expires again.
    private static bool IsExpiredAndArchived(Bucket replayed, Cell cell) =>
        cell.Key.Kind == CellKind.Tombstone && cell.Timestamp < replayed.Tombstones.LowWaterMark
        && replayed.HasUnloadedEntryAt(cell.Key.Workflow.Place) && !replayed.MustLoad(cell.Key.Workflow.Place);

    // A node drops an expired pack that it can't read without logging its cells. If the log still has them, they expire again.
    private bool HasExpiredUnread(Bucket held, Cell cell) => cell.Timestamp < held.Tombstones.LowWaterMark
        && node.ArchiveCopies.Files.Any(file => node.DamagedHistory.Contains(HistoryFile.NameOf(file.Key))
            && file.Value.Exists(pack => pack.Any(cell.SameAs)))
        && cluster.Excuses.Use(Excuse.DiskDamaged, (node.Index, held.Number));

    // Neither archiving nor giving up an unreadable entry is logged, so a replay can still find the lost writes in the log. The damaged
    // file stays in the catalog until a checkpoint has recorded the loss.
    private bool HasGivenUpEntry(Bucket held) => held.Resources.History.All.Where(file => node.DamagedHistory.Contains(file.Name))
        .Any(file => node.ArchiveCopies.Files.GetValueOrDefault(file.Number, []).Index().Any(pack =>
            Buckets.BucketOf(pack.Item[0].Key.Workflow.Place) == held.Number
            && held.Archive?.All.Any(live => live.File == file && live.Ordinal == pack.Index) != true));

    // A bucket is exempt only while its recovery depends on a file that a fault has damaged, so until a checkpoint replaces that file.
    private bool IsDamaged(int bucket) =>
        (node.DecayCount > 0 && _damaged.Contains(bucket))
        || _store.Find(bucket)?.Archive?.All.Any(pack => node.DamagedHistory.Contains(pack.File.Name)) == true;
}
