using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Tests.Control;
using Swim.Core.Tests.Operations;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>A task is retried manually on one side of a partition, and its outcome is also reported to the other side.</summary>
public sealed class UnseenRetryTests
{
    [Fact]
    public void The_effect_of_the_retry_is_compensated_once()
    {
        var cluster = new FlowCluster { Door = 2 }.Submit("""
            {tasks: [
                {id: charge, after(1000, charge), compensate: {echo(refund)}},
                {id: approval, depends_on: [charge], wait_for: {event: approve}}]}
            """).Pass(500);
        cluster.Operate(new KeepEffectsCommand("default", cluster.Id));
        Assert.Equal(WorkflowState.Cancelled, cluster.Pass(1_000).Show().State);
        cluster.Nodes.Cut(1);
        cluster.Retry();
        var retry = cluster.Pass(2_000).Starts[^1].Attempt;
        Assert.Equal(1, retry.Generation);

        // Node 1 reports this to its own planner when the worker that ran the retry reconnects there.
        var nowMs = cluster.Nodes.NowMs;
        var success = new AttemptOutcome(AttemptOutcomeKind.Succeeded, Loose.Bytes("charge"), TaskFailure.None, nowMs, nowMs);
        cluster.Nodes.Give(1, 1, new AttemptEnded(retry, success));
        cluster.Pass(500).Heal().Cancel();
        var rollback = cluster.End().Facts!.Rollback!;

        Assert.Single(cluster.Values, static value => value == "refund");
        Assert.Equal(cluster.Starts[0].IdempotencyKey, Assert.Single(rollback.Effects).Key);
    }

    [Theory]
    [InlineData("")]
    [InlineData("consistency: majority,")]
    public void A_task_fails_if_its_retry_never_arrives_and_can_be_retried_again(string settings)
    {
        var cluster = new FlowCluster().Submit("{" + settings + "tasks: [{id: charge, echo(ask), retry: {max_attempts: 2}}]}");
        Assert.Equal(WorkflowState.Failed, cluster.End().State);

        // An executor reports the first attempt of a retry whose planner has lost its disk.
        var (nowMs, retry) = (cluster.Nodes.NowMs, cluster.Starts[0].Attempt with { Generation = 1 });
        var failure = new AttemptOutcome(AttemptOutcomeKind.Failed, default, new TaskFailure("BAD", "no", true), nowMs, nowMs);
        cluster.Nodes.Give(2, 1, new AttemptEnded(retry, failure));

        Assert.Equal(TaskState.RetryWait, cluster.Pass(50_000).Show().Tasks[0].State);
        Assert.Equal("RETRY_LOST", FlowCluster.StatesOf(cluster.End()));
        Assert.Equal(2, cluster.Starts.Count);
        cluster.Ask = static _ => "1";
        cluster.Retry();
        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }
}
