using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Tests.Backups;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A lone node has lost a part of its checkpoint, and its history files are whole.</summary>
public sealed class ArchiveIndexRebuilderTests
{
    private const int Number = 7;

    [Fact]
    public void The_bucket_comes_back_with_what_has_changed_since_it_was_sealed() => Assert.True(ComesBack());

    private static bool ComesBack()
    {
        // One file has them all, so it outlives the packs that die.
        var options = AtOnce with { BeginBytes = 5_000, BatchBytes = 20_000, Quiet = TimeSpan.FromSeconds(1) };
        var cluster = new SealingCluster(adjust: world => world.Archiving = options);
        var (node, ids) = (cluster.Nodes[0], cluster.Seal(BackupTrials.KeysIn(Number, 5)));
        Assert.Single(cluster.FilesOf());
        node.Crash(losesPower: false);
        var store = Open(cluster, out var log);
        using (log) Checkpoint(store, log, cluster, ids);
        node.Start();
        cluster.Run(3);
        Assert.IsType<Operated>(cluster.Ask(new DeleteCommand("default", ids[0])));
        cluster.Push(cluster.LateCell(ids[1]));
        cluster.Run(1);
        var (digest, cells) = (cluster.OwnBucket(ids[0]).Digest, cluster.OwnBucket(ids[0]).CellCount);
        node.Crash(losesPower: false);
        node.Disk.Delete(node.Disk.List().Single(static name => Shards.TryParse(name)?.Shard == Shards.Of(Number)));

        store = Open(cluster, out log);
        using (log)
        {
            if (new ArchiveIndexRebuilder(store, new HistoryDisk(node.Disk, 0)).Run() != 4) return false;
            var bucket = store.Find(Number)!;
            Assert.Equal((digest, cells, 3), (bucket.Digest, bucket.CellCount, bucket.Archive!.Totals.Workflows));
            Assert.True(bucket.Archive.Totals.IsSeenBy(bucket.Context));
        }

        return true;
    }

    private static CellStore Open(SealingCluster cluster, out CellLog log)
    {
        var (store, node) = (new CellStore(new HybridLogicalClock()), cluster.Nodes[0]);
        store.ReadHistoryFrom(node.Disk);
        log = CellLog.Open(node.Disk, new CellLogOptions { Owner = node.Id, AcceptsDamage = true }, store.Receiver, out _);
        return store;
    }

    // The replay has brought the workflows back into memory. This indexes their packs again, as the node had before it stopped.
    private static void Checkpoint(CellStore store, CellLog log, SealingCluster cluster, WorkflowId[] ids)
    {
        var (disk, bucket) = (new HistoryDisk(cluster.Nodes[0].Disk, 0), store.Find(Number)!);
        var addresses = Enumerable.Range(0, ids.Length).Select(ordinal => new ArchiveAddress(Number, store.History.All.Single(), ordinal));
        foreach (var address in addresses.Where(static address => !address.IsAlive))
            bucket.MoveToArchive(address, disk.ReadEntry(address)!.Outline, bucket.Version);
        OfflineCheckpoint.Write(store, log);
    }
}
