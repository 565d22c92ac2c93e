using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Replication;
using Swim.Simulation.Nodes;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Whoever reads the history of a stopped node, which has three packs of 100 kB in one bucket, goes by the memory.</summary>
public sealed class StoppedNodeTests
{
    private const int Bucket = 7;
    private const int PackBytes = 100_000;

    private static readonly MemoryShares Shares = new(2 << 20);

    private readonly SealingCluster _cluster = new();
    private readonly WorkflowId[] _ids;

    public StoppedNodeTests()
    {
        var keys = KeysOf(static bucket => bucket == Bucket).Take(3);
        _ids = _cluster.Seal(keys, Succeeds.Replace("1", $"\"{new string('x', PackBytes / 2)}\"", StringComparison.Ordinal));
        _cluster.Checkpoint();
        Node.Crash(losesPower: false);
    }

    private SimNode Node => _cluster.Nodes[0];

    [Fact]
    public void A_pack_that_the_replay_has_loaded_counts_towards_the_next_checkpoint()
    {
        Assert.InRange(FreedAfterLoading(2) - FreedAfterLoading(1), PackBytes, PackBytes * 1.1);

        long FreedAfterLoading(int packs)
        {
            var store = Replay();
            store.ArchiveRecovery.LoadAt(store.Find(Bucket), _ids.Take(packs).Select(static id => id.Place));
            store.EndReadingHistory();
            return store.History.FreedBytes;
        }
    }

    [Fact]
    public void Restamping_seals_each_pack_of_a_bucket_before_it_reads_the_next()
    {
        var restamping = new Restamper(Node.Disk, Node.Id, Shares.Bytes) { BatchBytes = PackBytes / 2 };

        restamping.Run(_cluster.Simulator.TrueMs - 3_600_000);

        Assert.Equal(3, (Replay().Find(Bucket)!.Archive?.All ?? []).Select(static address => address.File).Distinct().Count());
    }

    [Fact]
    public void An_asker_gets_no_page_while_its_pack_has_no_room_and_gets_it_when_it_asks_again()
    {
        var (store, outbox, ends) = (Replay(), new Outbox(), new List<int>());
        var call = new TurnContext(new ReplicaSettings(Node.Id, 1), new Prng(1));
        var jobs = new HistoryJobRunner(call);
        var loads = new ArchiveLoader(call, store, jobs, new NoPackUser());
        var pages = new ArchivedPageResponder(call, store, loads, (_, _, end) =>
        {
            ends.Add(end);
            return true;
        });
        var (bucket, done) = (store.Find(Bucket)!, 0);
        while (store.History.LoadedEntries.TryDequeue(out var pack)) store.Find(pack.Address.Bucket)!.Unload(pack);
        call.Begin(new Now(0, 0), outbox);

        store.Resources.Memory.Add(Shares.ThresholdOf(MemoryPressure.Severe));
        Ask();
        Assert.Empty(ends);
        // One job has measured the pack, and one has given up.
        Assert.Equal(2, done);

        store.Resources.Memory.Add(-Shares.ThresholdOf(MemoryPressure.Severe));
        Ask();
        Assert.Equal([IndexEntry.PrefixOf(_ids.Order().ElementAt(1).Place)], ends);
        Assert.NotNull(bucket.Find(_ids.Min()));

        void Ask()
        {
            pages.OnPageRequest(new NodeId(9), new RepairAsk(1, Bucket, new DotContext(), null, []));
            for (var second = 0; second < 10; second++)
            {
                while (outbox.Items.OfType<HistoryJob>().ElementAtOrDefault(done) is { } job)
                {
                    done++;
                    jobs.OnDone(job.Run(new HistoryDisk(Node.Disk, 0)));
                }

                call.Begin(new Now(call.Now.After(TimeSpan.FromSeconds(1)), 0), outbox);
                loads.MemoryGate.RunNext();
            }
        }
    }

    [Fact]
    public void A_large_pack_waits_for_the_checkpoint_without_which_a_replay_would_not_hold_it()
    {
        var (store, outbox) = (Replay(), new Outbox());
        var call = new TurnContext(new ReplicaSettings(Node.Id, 1), new Prng(1));
        var room = new ArchiveMemoryGate(call, store, new HistoryJobRunner(call));
        call.Begin(new Now(0, 0), outbox);
        store.History.FreedBytes = Shares.ThresholdOf(MemoryPressure.Severe);

        room.RunWhenMemoryIsFree(new ReadArchiveEntries([store.Find(Bucket)!.Archive!.All.First()], long.MaxValue), PackBytes, static _ => { });
        Assert.Empty(outbox.Items.OfType<ReadArchiveEntries>());
        store.History.FreedBytes = 0;
        room.RunNext();

        Assert.Equal(PackBytes, Assert.Single(outbox.Items.OfType<ReadArchiveEntries>()).MemoryLimitBytes);
    }

    private CellStore Replay()
    {
        var store = new CellStore(new HybridLogicalClock(), new StoreResources(ClusterVersion.Latest, Shares.Bytes));
        store.ReadHistoryFrom(Node.Disk);
        Assert.Empty(LogInspection.Of(Node.Disk, store.Receiver).Faults);
        return store;
    }
}
