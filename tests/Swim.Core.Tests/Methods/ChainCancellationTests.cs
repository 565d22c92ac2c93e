using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class ChainCancellationTests
{
    [Fact]
    public void A_cancellation_by_key_stops_a_successor_that_is_created_after_the_grace_period()
    {
        var forgetting = new ForgettingOptions
        {
            Grace = TimeSpan.FromSeconds(5),
            HintTtl = TimeSpan.FromSeconds(2),
            Retention = TimeSpan.FromMinutes(2),
        };
        var run = new HandRun(nodes: 2, forgetting: forgetting);
        var cluster = run.Cluster;
        cluster.RunFor(500);
        var first = run.Take("method");
        cluster.IsLost = static (from, to, _) => from != to;
        run.Decide(first, Continue(), Return());
        cluster.Cut(1);
        cluster.RunFor(5_000);
        var cancel = new CancelKeyCommand("default", "k", new CallId(cluster.NowMs * CallId.UsPerMs, 1));
        Assert.Equal(1, Assert.IsType<Operated>(cluster.Ask(1, cancel)).Count);

        // Repairs let the cancellation record expire, while the decision to continue still lacks its quorum.
        cluster.IsLost = static (_, _, message) => message is TermVotes;
        cluster.Heal();
        cluster.RunFor(60_000);
        cluster.IsLost = static (_, _, _) => false;

        var successor = run.Take("method").Assignment.Dispatch.Attempt.Workflow;
        Assert.NotEqual(run.Id, successor);
        var shown = Assert.IsType<Shown>(cluster.Ask(1, new GetCommand("default", successor, TimeSpan.Zero)));
        Assert.Equal(WorkflowState.Cancelling, shown.View.State);
    }
}
