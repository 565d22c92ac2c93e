using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows;

[Trait("Speed", "Slow")]
public sealed class SealedStepsTests
{
    [Fact]
    public async Task A_run_shows_the_same_steps_from_a_history_file()
    {
        await using var app = await TestApp.NodeAsync(static swim => Shop.AddTo(swim, new Effects()), null, "Swim:Node:HistoryAfterMib=0");
        var order = new Order(7, 20, [new string('x', 20_000)]);
        var run = await app.Client.EnqueueAsync((Shop s) => s.CheckoutAsync(order));
        await run.ResultAsync().WaitAsync(TestApp.Patience);
        var before = await app.Client.ListStepsAsync(new() { WorkflowId = run.Workflow.Id });
        Assert.Equal(("order: 7, total: 20", """{"id":"p7"}"""), (before.Steps[0].Arguments.Summary, before.Steps[0].Result.Json));

        await TestCluster.UntilAsync("the run is in a file", async () => (await app.Client.StatusAsync()).History?.Workflows > 0);
        Assert.Equal(before, await app.Client.ListStepsAsync(new() { WorkflowId = run.Workflow.Id }));
        Assert.NotNull((await run.Workflow.StatusAsync()).Method);
    }
}
