using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Xunit;
using static Swim.Simulation.Tests.History.SealingCluster;

namespace Swim.Simulation.Tests.History;

/// <summary>A node with little memory joins two that have more than that in a single bucket.</summary>
public sealed class LargeBucketTests
{
    private const int Large = 7;
    private const int Jobs = 200;
    private const int Mib = 1 << 20;

    private static readonly MemoryShares Small = new(16 * Mib);
    private static readonly string[] AllKeys = [.. KeysOf(static bucket => bucket == Large).Take(Jobs)];
    private static readonly string Echo = Succeeds.Replace("1", $"\"{new string('x', 50_000)}\"", StringComparison.Ordinal);
    private static readonly string Waits = Echo.Replace("}]", """},{"id":"b","wait_for":{"delay":"100s"}}]""", StringComparison.Ordinal);

    private SealingCluster _cluster = null!;
    private long _memoryBytes;
    private long _mostBytes;

    private long Warnings => _cluster.Simulator.World.Notices.Of<CopyLacksMemory>();

    private bool IsSettled => _cluster[2].WhyUnsettled is null;

    [Theory]
    [InlineData(0, 0, Jobs)]
    [InlineData(1, 5, 100)]
    [InlineData(1, 60, 12)]
    [InlineData(3, 20, 12)]
    [Trait("Speed", "Long")]
    public void A_history_that_is_larger_than_the_memory_is_sealed_while_its_pages_come(int loops, int elements, int jobs)
    {
        var ids = Join(loops == 0 ? Echo : Loops(loops, elements), AllKeys[..jobs]);

        Assert.True(Watch(() => IsSettled, 25));
        Assert.InRange(
            _mostBytes, Small.ThresholdOf(MemoryPressure.Moderate), loops == 0 ? Small.RefusesAt : Small.ThresholdOf(MemoryPressure.Critical));
        Assert.Equal(0, Warnings);
        HasAll(ids);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void The_senders_read_a_large_pack_only_when_its_pages_are_next()
    {
        Join(Loops(loops: 1, elements: 60), AllKeys[..6]);

        Assert.True(Watch(() => _cluster[2].HeldBytes > 2 * Mib, 25));
        Assert.All([_cluster[0], _cluster[1]], static sender => Assert.InRange(sender.History.PacksRead, 0, 1));
    }

    [Theory]
    [InlineData(0, Jobs)]
    [InlineData(1, 12)]
    [Trait("Speed", "Long")]
    public void A_restart_in_the_middle_of_the_copy_fits_and_loses_nothing(int loops, int jobs)
    {
        var ids = Join(loops == 0 ? Echo : Loops(loops, elements: 30), AllKeys[..jobs]);
        Assert.True(Watch(() => _cluster[2].History.Workflows >= ids.Count * (1 + loops) / 2, 25));
        Assert.True(_cluster[2].IsInInitialSync(Large));

        Restart();

        Assert.True(Watch(() => IsSettled, 120));
        Assert.InRange(_mostBytes, Small.ThresholdOf(MemoryPressure.Moderate), Small.ThresholdOf(MemoryPressure.Critical) + Mib);
        HasAll(ids);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void What_cannot_be_sealed_stops_the_copy_with_a_warning_until_it_has_ended()
    {
        var ids = Join(Waits, AllKeys);

        foreach (var key in KeysOf(static bucket => bucket != Large).Take(2))
        {
            var warnings = Warnings;
            Assert.True(Watch(() => Warnings > warnings, 40));
            Assert.InRange(_mostBytes, Small.ThresholdOf(MemoryPressure.High), Small.RefusesAt);
            Assert.Equal((1, "The node is still copying 1 buckets."), (_cluster[2].InitialSyncCount, _cluster[2].WhyUnsettled));
            var job = Submission(key);
            AssertAcknowledged(job);
            Assert.True(_cluster.Ask(Get(job.Id) with { Wait = TimeSpan.FromSeconds(5) }, node: 2) is Shown { View.State: WorkflowState.Succeeded });
            Restart();
        }

        Assert.True(Watch(() => IsSettled, 120));
        Assert.InRange(_mostBytes, Small.ThresholdOf(MemoryPressure.High), Small.ThresholdOf(MemoryPressure.Critical));
        _cluster.Run(5);
        HasAll(ids);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Many_small_buckets_that_cannot_be_sealed_stop_the_copy_too_until_the_node_has_more_memory()
    {
        Join(Waits.Replace("100s", "1h", StringComparison.Ordinal), [.. KeysOf(static _ => true).Take(Jobs)]);

        for (var life = 0; life < 2; life++)
        {
            Assert.True(Watch(() => _cluster[2].Placement?.Withdrawn.Count > 0, 40));
            Assert.False(Watch(() => IsSettled, 10));
            Assert.InRange(_mostBytes, Small.RefusesAt, Small.ThresholdOf(MemoryPressure.Critical) + Mib);
            if (life == 1) _memoryBytes *= 4;
            Restart();
        }

        Assert.True(Watch(() => IsSettled, 20));
        Assert.Equal(Jobs, _cluster[2].WorkflowCount);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Restarts_of_a_node_whose_copy_has_stopped_do_not_fill_it()
    {
        Join(Waits.Replace("100s", "1h", StringComparison.Ordinal), [.. KeysOf(static _ => true).Take(Jobs)]);

        for (var life = 0; life < 12; life++)
        {
            Watch(static () => false, 3);
            Restart();
        }

        Assert.InRange(_mostBytes, Small.ThresholdOf(MemoryPressure.Exhausted), Small.ThresholdOf(MemoryPressure.Exhausted) + (Mib / 2));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_lost_page_is_asked_for_again_while_another_bucket_waits()
    {
        Join(Waits, [.. AllKeys[..36], .. KeysOf(static bucket => bucket == Large + 1).Take(36)]);
        var losers = new HashSet<int>();
        _cluster.Simulator.World.RewriteMessage = (node, message) =>
            message is RepairCells { Last: false } && _cluster[2].HeldBytes >= Small.ThresholdOf(MemoryPressure.Moderate) && losers.Add(node)
                ? new ClockAsk(0)
                : message;
        Assert.True(Watch(() => IsSettled, 40));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void Two_that_join_together_do_not_wait_for_each_other_also_after_a_restart_of_both()
    {
        var ids = Join(Loops(1, elements: 30), AllKeys[..12], joining: 2);
        Assert.True(Watch(() => _cluster[2].History.Workflows >= ids.Count / 2, 40));

        Restart(3);
        Restart(2);

        Assert.True(Watch(() => IsSettled && _cluster[3].WhyUnsettled is null, 120));
        HasAll(ids);
    }

    // Each loop is a child, with results of 50 kB.
    private static string Loops(int loops, int elements)
    {
        var tasks = Enumerable.Range(0, loops).Select(number => $$$"""
            {"id":"t{{{number}}}","foreach":"${{ range({{{elements}}}) }}","tool":"builtin:echo",
             "arguments":{"value":"$INDEX ${{ join(range(1560).map(i, $RUN.id)) }}"}}
            """);
        return $$"""{"tasks":[{{string.Join(',', tasks)}}]}""";
    }

    private List<WorkflowId> Join(string json, string[] keys, int joining = 1)
    {
        (_memoryBytes, _mostBytes) = (256 * Mib, 0);
        _cluster = new SealingCluster(2 + joining, joining, world =>
        {
            world.Replicas = 2 + joining;
            world.Archiving = new SealingOptions { BeginBytes = Mib, Quiet = TimeSpan.FromSeconds(1) };
            world.Settings = drawn => drawn with { MemoryBytes = _memoryBytes };
            world.LogSizes = new();
        });
        var ids = keys.Select(key => Assert.IsType<Submitted>(_cluster.Ask(Submission(key, json))).Id).ToList();
        _cluster.Run(4);
        _memoryBytes = Small.Bytes;
        foreach (var node in _cluster.Nodes.TakeLast(joining)) node.Start();
        return ids;
    }

    // The reply names the level that the job has reached, which can be higher than the requested one.
    private void AssertAcknowledged(SubmitCommand job)
    {
        Reply? reply = null;
        var copies = 0;
        _cluster.Nodes[2].Ask(job, answer =>
            (reply, copies) = (answer, _cluster.Nodes.Count(node => node.Replica!.Find(job.Id) is not null)));
        Assert.True(_cluster.RunUntil(() => reply is not null));
        var acked = Assert.IsType<Submitted>(reply).Acked;
        Assert.True((acked, copies) is (AckLevel.K, >= 2) or (AckLevel.All, 3), $"{acked} with {copies} copies");
    }

    private void Restart(int node = 2)
    {
        _cluster.Nodes[node].Crash(losesPower: false);
        _cluster.Nodes[node].Start();
    }

    private bool Watch(Func<bool> holds, int seconds)
    {
        for (var step = 0; step < seconds * 200 && !holds(); step++)
        {
            _mostBytes = Math.Max(_mostBytes, _cluster[2].HeldBytes);
            _cluster.Run(0.005);
        }

        return holds();
    }

    private void HasAll(List<WorkflowId> ids)
    {
        Assert.Equal(_cluster.OwnBucket(ids[0]).Signature(), _cluster.OwnBucket(ids[0], node: 2).Signature());
        Assert.All(ids, id => Assert.Equal(WorkflowState.Succeeded, _cluster[2].Peek(id)?.State));
    }
}
