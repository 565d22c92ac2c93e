using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>Repair waits for memory and disk, but not where that would keep a node from catching up.</summary>
public sealed class CopyThrottleTests
{
    private static readonly MemoryShares Shares = new(64 << 20);

    private readonly TurnContext _call = new(new ReplicaSettings(new NodeId(1), 1), new Prng(1));
    private readonly CellStore _store = new(new HybridLogicalClock(), new StoreResources(ClusterVersion.Latest, Shares.Bytes));

    [Theory]
    [InlineData(0, 2_999, false)]
    [InlineData(0, 3_000, true)]
    [InlineData(1, 0, true)]
    public void A_node_that_seals_for_room_begins_one_bucket_every_three_seconds(int bytesBelowShort, long msSinceLast, bool begins)
    {
        _store.History.CanArchive = true;
        _store.Resources.Memory.Add(Shares.ThresholdOf(MemoryPressure.High) - bytesBelowShort);

        Assert.Equal(begins, MayBegin(msSinceLast));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Nothing_is_copied_while_a_start_would_need_two_thirds_of_the_memory(int bytesBelow, bool begins)
    {
        _store.History.FreedBytes = Shares.ReplayMax;
        _store.Resources.Memory.Add(Shares.ThresholdOf(MemoryPressure.Severe) - Shares.ReplayMax - bytesBelow);

        Assert.Equal(begins, MayBegin(msSinceLast: 60_000));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Speed", "Long")]
    public void A_short_disk_holds_back_only_buckets_without_history(bool hasHistory)
    {
        const int Jobs = 80;
        var cluster = new SealingCluster(2);
        var known = cluster.Seal(KeysOf(static bucket => bucket < 128).Take(Jobs)).Select(BucketOf).ToHashSet();
        var keys = KeysOf(bucket => known.Contains(bucket) == hasHistory).Skip(Jobs).Take(Jobs);
        cluster.Nodes[1].Crash(losesPower: false);
        cluster.Run(10);
        cluster.Seal(keys, Succeeds.Replace("1", $"\"{new string('x', 50_000)}\"", StringComparison.Ordinal));

        cluster.Nodes[1].Start();
        cluster[1].OnDiskShort(true);
        cluster.Run(15);

        var copied = cluster[1].History.Workflows + cluster[1].WorkflowCount - Jobs;
        Assert.InRange(copied, hasHistory ? Jobs : 20, hasHistory ? Jobs : Jobs * 3 / 4);
    }

    private bool MayBegin(long msSinceLast)
    {
        _call.Begin(new Now(msSinceLast * Now.TicksPerMs, 0), new Outbox());
        return new CopyThrottle(_call, _store).MayStartBucket(new RepairExchange(1, 0) { LastStartTicks = 0 });
    }
}
