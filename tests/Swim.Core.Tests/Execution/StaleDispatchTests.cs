using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

/// <summary>An executor receives a dispatch that was sent before it restarted.</summary>
public sealed class StaleDispatchTests
{
    [Fact]
    public void Credits_that_were_used_before_the_restart_are_not_added_to_the_next_grant()
    {
        var node = new ExecutorKernel();
        var attempt = new AttemptId(new WorkflowId(1, 2), 0, 0, 1, 9);
        node.Hear(ExecutorKernel.Planner, new Dispatch(
            attempt, PlannerEpoch: 1, ExecutorEpoch: 0, CreditsUsed: 100, "builtin:echo", "{}"u8.ToArray(), TimeSpan.FromSeconds(30)));

        node.Hear(ExecutorKernel.Planner, new CreditDemand(PlannerEpoch: 1, ExecutorEpoch: 1, Demand: 2, Reserve: 0, Used: 0, Returned: 0));

        var sent = node.Given.OfType<SendToPeer>().SelectMany(static send => PeerBatch.PartsOf(send.Message));
        Assert.Equal(2, Assert.Single(sent.OfType<CreditGrant>()).Granted);
    }
}
