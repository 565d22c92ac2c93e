using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Operations;

public sealed class NamespaceLimitTests
{
    private static readonly byte[] Document = Loose.Canonical("{tasks:[{id:a, after(20000, 1)}, {id:b, depends_on:[a], echo(1)}]}");

    private readonly KernelCluster _cluster = new(5);
    private int _sent;

    [Theory]
    [InlineData(7, 0, 0, 7, 0)]
    [InlineData(0, 8, 0, 4, 2)]
    [InlineData(0, 0, 6, 6, 3)]
    [Trait("Speed", "Long")]
    public void A_burst_through_all_nodes_meets_one_limit(int workflows, int queued, int rate, int atOnce, int later)
    {
        Set(new NamespaceLimits("a", workflows, queued, rate, 20_000));
        Assert.Equal((atOnce, 30), (Burst("a"), Burst("b")));
        _cluster.RunFor(10_000);
        Assert.Equal(later, Burst("a"));
        _cluster.RunFor(21_000);
        Assert.Equal(atOnce, Burst("a"));
    }

    // Each workflow comes with two tasks. Its first starts at once, and its second waits.
    [Fact]
    public void A_workflow_counts_with_all_its_tasks_until_its_planner_tells_which_have_started()
    {
        Set(new NamespaceLimits("a", Queued: 3));
        Assert.Equal(2, Burst("a"));
        _cluster.RunFor(1_500);
        Assert.Equal(new NamespaceUse(2, 2), _cluster.Ask(1, new AdmitCommand("a", default, 0)));
        Assert.Equal(1, Burst("a"));
        _cluster.RunFor(1_500);
        Assert.Equal(new NamespaceUse(3, 3), _cluster.Ask(1, new AdmitCommand("a", default, 0)));
        Assert.Equal(0, Burst("a"));
    }

    [Fact]
    public void A_repeated_key_passes_and_the_count_survives_each_node()
    {
        Set(new NamespaceLimits("a", Workflows: 1));
        var first = Next("a");
        _cluster.Ask(1, first);
        for (var node = 1; node <= 5; node++)
        {
            _cluster.Kill(node);
            _cluster.RunFor(1_500);
            Assert.True(Assert.IsType<Submitted>(_cluster.Ask((node % 5) + 1, first)).Existing);
            Assert.True(_cluster.Ask((node % 5) + 1, Next("a")) is Refused { Code: "NAMESPACE_LIMIT", RetryAfter.Ticks: > 0 });
            _cluster.Revive(node);
        }

        Set(new NamespaceLimits("a"));
        Assert.Equal(30, Burst("a"));
    }

    private void Set(NamespaceLimits limits)
    {
        Assert.IsType<NamespacesShown>(_cluster.Ask(1, new NamespacesCommand(limits)));
        _cluster.RunFor(2_050);
    }

    private SubmitCommand Next(string space) =>
        new(WorkflowId.FromKey(space, $"{++_sent}", Document, []), space, $"{_sent}", Document, default, AckLevel.K);

    private int Burst(string space)
    {
        var asked = Enumerable.Range(0, 30).Select(at => _cluster.Begin((at % 5) + 1, Next(space))).ToList();
        _cluster.RunFor(200);
        return asked.Count(command => _cluster.AnswerTo(command) is Submitted);
    }
}
