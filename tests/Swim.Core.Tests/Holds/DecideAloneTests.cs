using Swim.Core.Contract;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

/// <summary>When a node stops waiting for a majority, and when it doesn't wait at all.</summary>
public sealed class DecideAloneTests
{
    private const string FailingOrder = """
        {tasks: [{id: charge, echo(paid), at_most_once: true, compensate: {echo(refund)}}, {id: ship, depends_on: [charge], fail()}]}
        """;

    private readonly List<string> _started = [];

    [Fact]
    public void The_survivor_of_two_holds_back_only_the_compensation_until_the_other_returns()
    {
        var cluster = Start(nodes: 2);
        cluster.Kill(2);
        Submit(cluster, FailingOrder, thenMs: 400_000);
        Assert.Equal(["charge", "ship"], _started);

        cluster.Reboot(2);
        cluster.RunFor(15_000);

        Assert.Equal(3, _started.Count);
        Assert.Empty(cluster.Notices.OfType<DecidedAlone>());
    }

    [Fact]
    public void The_setting_limits_the_wait_of_the_survivor_of_two()
    {
        var cluster = Start(nodes: 2, TimeSpan.FromSeconds(30));
        cluster.Kill(2);
        Submit(cluster, FailingOrder, thenMs: 20_000);
        Assert.Equal(["charge", "ship"], _started);

        cluster.RunFor(15_000);

        Assert.Equal(3, _started.Count);
        Assert.Single(cluster.Notices.OfType<DecidedAlone>());
    }

    [Fact]
    public void The_survivor_of_two_holds_back_a_failure_handler_until_the_other_returns_but_not_a_finally_task()
    {
        var cluster = Start(nodes: 2);
        cluster.Kill(2);
        Submit(cluster, "{tasks: [{id: a, fail()}], on_failure: [{id: alert, echo(1)}]}", thenMs: 1_000);
        Submit(cluster, "{tasks: [{id: b, fail()}], finally: [{id: tidy, echo(1)}]}", thenMs: 400_000, key: "other");
        Assert.Equal(["a", "b", "tidy"], _started);

        cluster.Reboot(2);
        cluster.RunFor(15_000);

        Assert.Equal("alert", _started[^1]);
    }

    [Fact]
    public void Nothing_waits_for_a_partner_that_has_shut_down_gracefully()
    {
        var cluster = Start(nodes: 2);
        cluster.Stop(2);

        Submit(cluster, FailingOrder, thenMs: 2_000);

        Assert.Equal(3, _started.Count);
        Assert.Empty(cluster.Notices.OfType<DecidedAlone>());
    }

    [Theory]
    [InlineData(0, 3, 3)]
    [InlineData(30, 0, 3)]
    [InlineData(null, 0, 0)]
    [Trait("Speed", "Long")]
    public void The_setting_limits_the_wait_of_a_minority(int? seconds, int startedAtOnce, int startedLater)
    {
        var cluster = Start(nodes: 3, seconds is null ? null : TimeSpan.FromSeconds(seconds.Value));
        cluster.Cut(1);

        Submit(cluster, FailingOrder, thenMs: 20_000);
        Assert.Equal(startedAtOnce, _started.Count);

        cluster.RunFor(330_000);
        Assert.Equal(startedLater, _started.Count);
    }

    private static void Submit(KernelCluster cluster, string document, int thenMs, string key = "k")
    {
        Assert.IsType<Submitted>(cluster.Ask(1, KernelCluster.Submission(Loose.Json(document), key)));
        cluster.RunFor(thenMs);
    }

    private KernelCluster Start(int nodes, TimeSpan? wait = null)
    {
        var cluster = new KernelCluster(nodes, adjust: (_, usual) => usual with { DecideAloneAfter = wait })
        {
            OnStart = start => _started.Add(start.TaskName),
        };
        cluster.RunFor(3_000);
        return cluster;
    }
}
