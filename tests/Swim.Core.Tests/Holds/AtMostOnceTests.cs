using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Kernel;
using Xunit;

namespace Swim.Core.Tests.Holds;

public sealed class AtMostOnceTests
{
    private const string Once = "{tasks: [{id: pay, echo(1), at_most_once: true}]}";

    [Fact]
    public void Only_the_majority_runs_the_task_although_ordinary_jobs_run_on_both_sides()
    {
        var cluster = new FlowCluster().SubmitToBothSides("{tasks: [{id: pay, echo(1), at_most_once: true}, {id: mail, echo(1)}]}");

        var end = cluster.Pass(90_000).Heal().End();

        Assert.Equal(WorkflowState.Succeeded, end.State);
        Assert.Equal(["mail", "mail", "pay"], cluster.Started.Order());
    }

    [Fact]
    public void A_task_that_only_the_minority_knows_runs_after_the_partition()
    {
        var cluster = new FlowCluster();
        cluster.Nodes.Cut(1);
        Assert.Empty(cluster.Submit(Once).Pass(90_000).Started);

        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().End().State);
        Assert.Equal(["pay"], cluster.Started);
    }

    [Fact]
    public void A_loop_that_each_side_would_start_with_other_inputs_runs_its_task_once()
    {
        var cluster = new FlowCluster { Ask = static node => $"{node}" };
        cluster.Nodes.Cut(1);
        const string Document = """
            {tasks: [{id: a, echo(ask)}, {id: each, depends_on: [a], foreach: [1], tasks: [
              {id: pay, echo($OUTPUT[a]), at_most_once: true}, {id: w, wait_for: {delay: 60s}}]}]}
            """;
        cluster.Door = 2;
        cluster.Submit(Document).Pass(5_000).Door = 1;

        var end = cluster.Submit(Document).Pass(5_000).Heal().End();

        Assert.Equal((WorkflowState.Succeeded, 1), (end.State, cluster.Started.Count(static name => name.Contains("pay"))));
    }

    [Theory]
    [InlineData(20_000)]
    [InlineData(90_000)]
    public void A_planner_that_is_cut_off_with_its_claim_is_not_followed_by_another(int apartMs)
    {
        var cluster = new FlowCluster();
        var planner = 0;

        // The proposal reaches the other owners, but the claim doesn't.
        cluster.Nodes.IsLost = (from, to, message) =>
        {
            if (message is CheckAnswers && planner == 0) planner = (int)to.Value;
            return (int)from.Value == planner && from != to && message is not Dispatch;
        };
        cluster.Nodes.Begin(1, KernelCluster.Submission(Loose.Json(Once)));
        cluster.Nodes.RunUntil(() => cluster.Starts.Count > 0, 1_000);
        cluster.Nodes.Cut(planner);
        cluster.Pass(apartMs).Nodes.IsLost = static (_, _, _) => false;

        Assert.Equal("succeeded", FlowCluster.StatesOf(cluster.Heal().Submit(Once).Pass(10_000).End()));
        Assert.Equal(["pay"], cluster.Started);
    }

    [Fact]
    public void An_executor_refuses_an_attempt_however_many_have_followed_it()
    {
        var ledger = new AtMostOnceLedger();
        var attempts = Enumerable.Range(1, 2 * AtMostOnceLedger.RememberedMax)
            .Select(static number => new AttemptId(new WorkflowId(1, 1), number, 0, 1, (ulong)number)).ToList();

        Assert.True(attempts.TrueForAll(ledger.TryAdd));
        Assert.DoesNotContain(attempts, ledger.TryAdd);
    }
}
