using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Operations;

/// <summary>A workflow is cancelled and then retried manually, and a worker reports a success from before or after the retry.</summary>
public sealed class RetryAfterCancellationTests
{
    private const string CancellationWins = "swim-cancellation-wins: true";

    [Fact]
    public void A_node_that_has_missed_the_retry_stores_its_success()
    {
        var cluster = SubmitAndCancel(CancellationWins);
        cluster.Nodes.Cut(1);
        cluster.Retry();
        ReportSuccess(cluster.Pass(500), generation: 1);
        Assert.Equal(WorkflowState.Succeeded, cluster.Heal().Show().State);
    }

    [Theory]
    [InlineData("", WorkflowState.Succeeded)]
    [InlineData(CancellationWins, WorkflowState.Running)]
    internal void An_earlier_success_ends_the_retry_unless_the_task_lets_the_cancellation_win(string arguments, WorkflowState expected)
    {
        var cluster = SubmitAndCancel(arguments);
        cluster.Retry();
        ReportSuccess(cluster.Pass(500), generation: 0);
        Assert.Equal(expected, cluster.Show().State);
    }

    // No worker is connected, so the task ends only through a reported outcome.
    private static FlowCluster SubmitAndCancel(string arguments)
    {
        var cluster = new FlowCluster { Door = 2 }.Submit("{tasks: [{id: job, tool: `a:b`, arguments: {" + arguments + "}}]}").Pass(500);
        cluster.Cancel();
        Assert.Equal(WorkflowState.Cancelled, cluster.Pass(1_000).Show().State);
        return cluster;
    }

    private static void ReportSuccess(FlowCluster cluster, int generation)
    {
        var nowMs = cluster.Nodes.NowMs;
        var success = new AttemptOutcome(AttemptOutcomeKind.Succeeded, Loose.Bytes("1"), TaskFailure.None, nowMs, nowMs);
        cluster.Nodes.Give(1, 1, new AttemptEnded(new AttemptId(cluster.Id, 0, generation, 1, 1), success));
        cluster.Pass(1_000);
    }
}
