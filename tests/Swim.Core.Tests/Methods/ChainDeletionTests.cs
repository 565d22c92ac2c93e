using Swim.Core.Contract;
using Swim.Core.Primitives;
using Xunit;
using static Swim.Core.Tests.Methods.HandRun;

namespace Swim.Core.Tests.Methods;

public sealed class ChainDeletionTests
{
    [Fact]
    public void The_first_run_is_deleted_only_after_the_newest_and_with_a_quorum()
    {
        var run = new HandRun(nodes: 3);
        run.Cluster.RunFor(500);
        run.Decide(Continue(), Return());
        var last = run.Take("method");
        var newest = last.Assignment.Dispatch.Attempt.Workflow;
        Assert.Equal("WORKFLOW_CONTINUED", Assert.IsType<Refused>(Delete(run, run.Id)).Code);

        run.Decide(last, Return());
        run.Cluster.RunFor(1_000);
        Assert.IsType<Operated>(Delete(run, newest));

        run.Cluster.Cut(1);
        run.Cluster.RunFor(5_000);
        Assert.Equal("NO_QUORUM", Assert.IsType<Refused>(Delete(run, run.Id)).Code);

        run.Cluster.Heal();
        run.Cluster.RunFor(10_000);
        Assert.IsType<Operated>(Delete(run, run.Id));
    }

    private static Reply Delete(HandRun run, WorkflowId id) => run.Cluster.Ask(1, new DeleteCommand("default", id));
}
