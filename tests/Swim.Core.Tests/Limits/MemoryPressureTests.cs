using FsCheck;
using FsCheck.Xunit;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Limits;

public sealed class MemoryPressureTests
{
    private const string Delay = """{"id":"wait","wait_for":{"delay":"5s"}}""";
    private const string Healthy =
        $$$"""{"tasks":[{{{Delay}}},{"id":"a","depends_on":["wait"],"tool":"builtin:echo","arguments":{"value":1}}]}""";
    private const string Failing = $$$"""
        {"tasks":[{{{Delay}}},{"id":"a","depends_on":["wait"],"tool":"builtin:fail","arguments":{"message":"down"},
        "retry":{"max_attempts":50}}]}
        """;

    private static readonly MemoryPressure[] Levels = Enum.GetValues<MemoryPressure>();

    public static TheoryData<string> LevelNames => [.. Enum.GetNames<MemoryPressure>()];

    [Property]
    public void Each_level_starts_where_the_previous_one_ends(DoNotSize<uint> size)
    {
        var shares = SharesOf(size);
        foreach (var level in Levels.Skip(1))
            Assert.Equal((level - 1, level), (shares.PressureAt(shares.ThresholdOf(level) - 1), shares.PressureAt(shares.ThresholdOf(level))));
    }

    // These are the limits of 0.5.0. Schedules, signals and results all count as values.
    [Property]
    public void Work_is_rejected_exactly_at_the_released_limits(DoNotSize<uint> size, DoNotSize<uint> value)
    {
        var all = SharesOf(size).Bytes;
        long bytes = value.Item % (2 << 20);
        var reserveAt = Math.Max(all / 3, all - Math.Min(160 * bytes, 160 << 20));
        foreach (var held in Boundaries(new(all)).SelectMany(held => new[] { held, Math.Max(0, held - bytes) }))
        {
            var owner = new MemoryReport(all, held);
            Assert.Equal(held >= all / 2 || held + bytes > all / 5 * 3, owner.RejectsWorkflow(bytes));
            Assert.Equal(held >= all / 5 * 3, owner.IsThrottled);
            Assert.Equal(held + bytes > Math.Min(reserveAt, all / 3 * 2), owner.RejectsValue(bytes, MemoryPressure.Severe));
            Assert.Equal(held + bytes > Math.Min(reserveAt, all / 4 * 3), owner.RejectsValue(bytes, MemoryPressure.Critical));
        }
    }

    [Property]
    public void Every_level_can_load_what_it_deletes_and_awaits_only_a_due_checkpoint(DoNotSize<uint> size, DoNotSize<uint> freed)
    {
        var shares = SharesOf(size);
        foreach (var use in Boundaries(shares).Select(held => new MemoryUsage(shares, held, 0, freed.Item % (shares.Bytes / 4))))
        {
            Assert.True(use.CanLoad(shares.OfBuffer));
            Assert.True(!use.AwaitsCheckpoint || use.FreedBytes >= shares.CheckpointThreshold);
            Assert.False((use with { FreedBytes = 0 }).AwaitsCheckpoint);
        }
    }

    [Theory]
    [MemberData(nameof(LevelNames))]
    public void Every_level_lets_workflows_finish_or_be_cancelled_and_frees_them_when_deleted(string level)
    {
        var nodes = NewNode();
        WorkflowId[] ids = [Submit(nodes, "finishes", Healthy), Submit(nodes, "cancelled", Healthy)];
        var commons = Fill(nodes, ids[0], Enum.Parse<MemoryPressure>(level));
        var before = commons.Memory.Bytes;

        Assert.IsType<CancelAccepted>(nodes.Ask(1, new CancelCommand("default", ids[1])));
        nodes.RunFor(12_000);

        Assert.Equal([WorkflowState.Succeeded, WorkflowState.Cancelled], ids.Select(id => StateOf(nodes, id)));
        Assert.All(ids, id => Assert.IsType<Operated>(nodes.Ask(1, new DeleteCommand("default", id))));
        Assert.True(commons.Memory.Bytes < before);
    }

    [Fact]
    public void A_failing_tool_is_paced_without_slowing_other_jobs_on_a_throttled_node()
    {
        var nodes = NewNode();
        for (var number = 0; number < 100; number++) Submit(nodes, $"failing{number}", Failing);
        var healthy = Enumerable.Range(0, 50).Select(number => Submit(nodes, $"healthy{number}", Healthy)).ToList();
        Fill(nodes, healthy[0], MemoryPressure.Severe);

        nodes.RunFor(10_000);

        Assert.InRange(nodes.Notices.OfType<AttemptFailed>().Count(), 8, 28);
        Assert.All(healthy, id => Assert.Equal(WorkflowState.Succeeded, StateOf(nodes, id)));
    }

    private static MemoryShares SharesOf(DoNotSize<uint> size) => new((1L << 20) + size.Item);

    private static IEnumerable<long> Boundaries(MemoryShares shares) =>
        Levels.Skip(1).Select(shares.ThresholdOf).SelectMany(static start => new[] { start - 1, start, start + 1 });

    private static KernelCluster NewNode() => new(1, adjust: static (_, usual) => usual with { MemoryBytes = 256 << 20 });

    private static StoreResources Fill(KernelCluster nodes, WorkflowId any, MemoryPressure level)
    {
        var commons = nodes.Replicas.Values.Single().FindInMemory(Buckets.BucketOf(any.Place))!.Resources;
        commons.Memory.Add(commons.Shares.ThresholdOf(level));
        commons.History.CanArchive = true;
        Assert.Equal(level, commons.Pressure);
        return commons;
    }

    private static WorkflowId Submit(KernelCluster nodes, string key, string json) =>
        Assert.IsType<Submitted>(nodes.Ask(1, KernelCluster.Submission(json, key))).Id;

    private static WorkflowState StateOf(KernelCluster nodes, WorkflowId id) =>
        Assert.IsType<Shown>(nodes.Ask(1, new GetCommand("default", id, TimeSpan.Zero))).View.State;
}
