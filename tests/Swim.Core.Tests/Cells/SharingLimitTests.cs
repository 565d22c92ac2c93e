using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Cells;

/// <summary>A restart may find no template for a backlog that had one, and must still have room for it.</summary>
public sealed class SharingLimitTests
{
    private static readonly MemoryShares Shares = new(64 << 20);

    private static readonly string Job = $$$"""
        {"tasks":[{"id":"delay","wait_for":{"time":"2024-01-01T00:00:00Z"}},
        {"id":"swim-job","depends_on":["delay"],"tool":"builtin:echo","arguments":{"value":"{{{new string('x', 3_500)}}}"}}]}
        """;

    private readonly KernelCluster _cluster = new(1, adjust: static (_, usual) => usual with { MemoryBytes = Shares.Bytes });

    // In CI, Templates_are_not_used_once_they_save_a_quarter_of_the_memory covers the limit.
    [Fact]
    [Trait("Speed", "Long")]
    [Trait("Runs", "Release")]
    public void A_full_node_would_fit_without_its_templates()
    {
        var replica = _cluster.Replicas[new NodeId(1)];
        var ids = new List<WorkflowId>();

        while (_cluster.Ask(1, KernelCluster.Submission(Job, $"job-{ids.Count}")) is Submitted submitted) ids.Add(submitted.Id);

        var wholeBytes = replica.HeldBytes + ids.Sum(id => (long)replica.Find(id)!.TemplateSavedBytes);
        Assert.InRange(wholeBytes, Shares.ThresholdOf(MemoryPressure.Severe), Shares.ThresholdOf(MemoryPressure.Critical) + 20_000);
    }

    [Fact]
    public void Templates_are_not_used_once_they_save_a_quarter_of_the_memory()
    {
        _cluster.Ask(1, KernelCluster.Submission(Job, "candidate"));
        var memory = Submit("template").OwningBucket!.Resources.Memory;

        memory.TemplateSavedBytes = (Shares.Bytes / 4) - 1_000;
        Assert.InRange(Submit("below").TemplateSavedBytes, 1_000, 4_096);
        Assert.Equal(0, Submit("above").TemplateSavedBytes);

        WorkflowCells Submit(string key) =>
            _cluster.Replicas[new NodeId(1)].Find(Assert.IsType<Submitted>(_cluster.Ask(1, KernelCluster.Submission(Job, key))).Id)!;
    }

    [Fact]
    public void A_workflow_that_leaves_gives_its_part_of_the_limit_back_once()
    {
        _cluster.Ask(1, KernelCluster.Submission(Job, "candidate"));
        _cluster.Ask(1, KernelCluster.Submission(Job, "template"));
        var id = Assert.IsType<Submitted>(_cluster.Ask(1, KernelCluster.Submission(Job, "other"))).Id;
        var cells = _cluster.Replicas[new NodeId(1)].Find(id)!;
        var memory = cells.OwningBucket!.Resources.Memory;
        Assert.InRange(memory.TemplateSavedBytes, 3_500, 4_096);

        cells.OnRemoved();
        cells.OnRemoved();

        Assert.Equal(0, memory.TemplateSavedBytes);
    }
}
