using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Tests.Control;
using Xunit;

namespace Swim.Core.Tests.Sagas;

/// <summary>A saga is cancelled after a failed task has already stopped it.</summary>
public sealed class CancelAfterFailureTests
{
    [Fact]
    public void The_saga_is_shown_as_cancelling_and_still_handles_its_failure()
    {
        var cluster = new FlowCluster().Submit("""
            {tasks: [
                {id: check, fail()},
                {id: approval, wait_for: {event: approve}},
                {id: charge, depends_on: [approval], echo(charge), compensate: {echo(refund)}}],
             on_failure: [{id: notify, after(9000, notify)}]}
            """).Pass(3_000);
        Assert.Equal(WorkflowState.Running, cluster.Show().State);

        var reply = cluster.Nodes.Ask(cluster.Door, new CancelCommand("default", cluster.Id));

        Assert.Equal(new CancelAccepted(WorkflowState.Cancelling), reply);
        Assert.Equal(WorkflowState.Cancelling, cluster.Pass(1_000).Show().State);
        var end = cluster.End();
        Assert.Equal((WorkflowState.Failed, TaskState.Succeeded), (end.State, end.Tasks[^1].State));
    }
}
