using Swim.Core.Primitives;
using Swim.Core.Tests.Operations;
using Xunit;

namespace Swim.Core.Tests.Control;

public sealed class RetryDuringRoundTests
{
    [Theory]
    [InlineData("max_concurrency:1,", "")]
    [InlineData("", "concurrency:{key:k, max:1},")]
    public void A_round_that_waits_for_a_retried_dependency_leaves_its_place_to_it(string ofWorkflow, string ofTask)
    {
        var cluster = new FlowCluster().Pass(20_000).Submit($$"""
            { {{ofWorkflow}} tasks:[
              {id:a, {{ofTask}} retry:{max_attempts:1}, echo(ask)},
              {id:b, {{ofTask}} depends_on:[a], run_if:all_done, until:`$RUN.round >= 1`, after(3000, $OUTPUT[a])}]}
            """).Pass(1_500);
        cluster.Ask = static _ => "1";
        cluster.Retry();

        Assert.Equal(WorkflowState.Succeeded, cluster.End().State);
    }
}
