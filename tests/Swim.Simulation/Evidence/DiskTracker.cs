using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;
using Swim.Simulation.Nodes;

namespace Swim.Simulation.Evidence;

/// <summary>Follows each write from disk to disk, by reading the logs. A crash destroys nothing that was synced.</summary>
internal sealed class DiskTracker(Simulator cluster, WriteHistory writes) : IObserver, IWatcher
{
    private readonly NodeDisk[] _disks = [.. cluster.Nodes.Select(static _ => new NodeDisk())];

    /// <summary>True if a crash would take nothing from a node that is up.</summary>
    public bool IsSynced(SimNode node) => _disks[node.Index].Unsynced.Count == 0 && !node.Replica!.HasOpenTurn;

    /// <summary>True if the node's disk was wiped, damaged or replaced with an older copy at or after that time.</summary>
    public bool WasLostSince(int node, TimeSpan time) => _disks[node].LostAt >= time;

    public void OnAppended(int node, ReadOnlyMemory<byte> record) => _disks[node].Unsynced.Enqueue(LoggedRecord.Read(record));

    public void OnSynced(int node, long records)
    {
        for (; records > 0 && _disks[node].Unsynced.TryDequeue(out var record); records--)
        {
            _disks[node].Position++;
            foreach (var write in record.DroppedBuckets.SelectMany(writes.InBucket)) write.Disks.Remove(node);
            foreach (var write in WritesOf(record))
            {
                write.WasDurable = true;
                if (_disks[node].DamagedBeforeSync.Remove(write)) write.LostDisks.Add(node);
                else write.Disks.Add(node);
                write.FirstStoredAt.TryAdd(node, cluster.Elapsed);
            }
        }
    }

    // A record may have reached the disk although its node didn't live to see that.
    public void OnRecovered(int node, long position)
    {
        OnSynced(node, position - _disks[node].Position);
        _disks[node].DropUnsynced();
        _disks[node].Position = position;
    }

    // Restamping appends one record, which is not one of the node's unsynced records.
    public void OnRestamped(int node) => _disks[node].Position++;

    public void OnBackup(int node) => _disks[node].InBackup = [.. On(node)];

    public void OnDiskReplaced(int node, bool toBackup)
    {
        var restored = toBackup ? _disks[node].InBackup : [];
        _disks[node].DropUnsynced();
        foreach (var write in Lose(node, On(node).Except(restored))) write.WasRolledBack |= toBackup;
        foreach (var write in restored)
        {
            write.WasRestored = true;
            write.Disks.Add(node);
        }
    }

    public void OnDiskCorrupted(int node) => _disks[node].InDamagedLog.AddRange(Lose(node, On(node)));

    public void OnHistoryDamaged(int node)
    {
        var machine = cluster.Nodes[node];
        var packs =
            machine.DamagedHistory.SelectMany(name => machine.ArchiveCopies.Files.GetValueOrDefault(HistoryFile.NumberOf(name)!.Value, []));
        var affected = packs.SelectMany(static pack => pack).Select(static cell => cell.Key.Workflow).ToHashSet();
        Lose(node, On(node).Where(write => affected.Contains(write.Workflow)));
        var disk = _disks[node];
        disk.DamagedBeforeSync.UnionWith(disk.Unsynced.SelectMany(WritesOf).Where(write => affected.Contains(write.Workflow)));
    }

    public void Look(Simulator cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            var disk = _disks[node.Index];

            // A pod that crashes while it terminates never starts again, although its disk is wiped only later.
            if (node is { HasVanished: true, IsUp: false, HasLeft: false }) Lose(node.Index, On(node.Index));
            if (node.Replica is not { } replica) continue;
            foreach (var survivor in disk.InDamagedLog.Where(write => Holds(replica, write.Cell))) survivor.Disks.Add(node.Index);
            disk.InDamagedLog.Clear();
        }
    }

    private static bool Holds(ReplicaCore replica, Cell cell) => DroppedAttempts.Covers(replica.Find(cell.Key.Workflow), cell.Key)
        || replica.Find(cell.Key.Workflow)?.Find(cell.Key.Kind, cell.Key.Subkey)?.CompareTo(cell) >= 0;

    private IEnumerable<TrackedWrite> WritesOf(LoggedRecord record) =>
        record.Frames.SelectMany(static frame => frame.Cells).Select(writes.Find).OfType<TrackedWrite>();

    private IEnumerable<TrackedWrite> On(int node) => writes.All.Where(write => write.Disks.Contains(node));

    private List<TrackedWrite> Lose(int node, IEnumerable<TrackedWrite> affected)
    {
        var lost = affected.ToList();
        _disks[node].LostAt = cluster.Elapsed;
        foreach (var write in lost)
        {
            write.Disks.Remove(node);
            write.LostDisks.Add(node);
        }

        return lost;
    }

    private sealed class NodeDisk
    {
        /// <summary>The position of the last synced record. <see cref="Unsynced"/> has the records after it.</summary>
        public long Position { get; set; }

        public Queue<LoggedRecord> Unsynced { get; } = [];

        public List<TrackedWrite> InBackup { get; set; } = [];

        /// <summary>These count as destroyed until the next start shows which of them have survived.</summary>
        public List<TrackedWrite> InDamagedLog { get; } = [];

        /// <summary>
        /// Unsynced writes whose run is in a damaged history file. The file has replaced them, so syncing the log doesn't save them.
        /// </summary>
        public HashSet<TrackedWrite> DamagedBeforeSync { get; } = [];

        public TimeSpan? LostAt { get; set; }

        public void DropUnsynced()
        {
            Unsynced.Clear();
            DamagedBeforeSync.Clear();
        }
    }
}
