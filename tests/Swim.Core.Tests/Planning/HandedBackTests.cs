using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>
/// An attempt that was handed back turns out to be running, as when its worker has moved to another node before a repeated dispatch.
/// </summary>
public sealed class HandedBackTests
{
    private readonly ScheduledCluster _cluster = new(1, slots: 2);
    private readonly WorkflowId _job;

    public HandedBackTests()
    {
        _cluster.Submit("blocker", 1, 4_000);
        _job = _cluster.Submit("job", 1, 10_000);
        _cluster.Pass(20);
        var claim = _cluster.Nodes.Replicas[new NodeId(1)].Find(_job)!.StatusOf(0)!;
        Assert.Equal(TaskState.Claimed, claim.State);

        _cluster.Nodes.Give(1, 1, new AttemptHandedBack(ClaimedAttempt.Of(_job, 0, claim)));
        _cluster.Pass(2_000);
        Assert.Equal(TaskState.Running, _cluster.Show(_job).Tasks[0].State);
    }

    [Fact]
    public void It_is_not_dispatched_again_when_a_slot_becomes_free()
    {
        _cluster.Pass(10_000);

        Assert.Equal(["blocker", "job"], _cluster.Labels);
        Assert.Equal(WorkflowState.Succeeded, _cluster.Show(_job).State);
    }

    [Fact]
    public void A_cancellation_stops_it_before_the_task_counts_as_cancelled()
    {
        _cluster.Nodes.Ask(1, new CancelCommand("default", _job));
        _cluster.Pass(20);

        Assert.Single(_cluster.Nodes.StopsMs);
        Assert.Equal(WorkflowState.Cancelled, _cluster.Show(_job).State);
    }
}
