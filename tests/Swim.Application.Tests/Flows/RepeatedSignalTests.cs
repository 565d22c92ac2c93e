namespace Swim.Application.Tests.Flows;

public sealed class RepeatedSignalTests
{
    private static readonly SwimEvent<int> Bought = new("bought");
    private static readonly FlowStep<Total, TaskResult<Total>> Add = Flow.Step<Total, TaskResult<Total>>("points:add");
    private static readonly Flow<Total, Total> Same = Flow.Identity<Total>();

    [Fact]
    public async Task A_wait_before_a_step_that_may_return_it_again_is_warned_of_unless_each_round_has_its_own_event()
    {
        await using var cluster =
            new SwimTestCluster(static swim => swim.AddTask("points:add", static (Total total) => TaskResult.Of(total)));
        var waits = Same.WaitFor(Bought, null, (total, _) => total);

        var warning = Assert.Single(await WarningsOfAsync(waits.Delay(TimeSpan.FromDays(1)).Bind(Add)));

        Assert.Matches("^If 'add-1' returns a flow that waits for 'bought' again.* 'by: x => x.Round'", warning);
        Assert.Empty(await WarningsOfAsync(Same.WaitFor(Bought, null, (total, _) => total, by: x => x.Round).Bind(Add)));
        Assert.Empty(await WarningsOfAsync(Same.Bind(Add).Then(waits)));

        async Task<IReadOnlyList<string>> WarningsOfAsync(Flow<Total, Total> flow) =>
            (await cluster.Client.StartAsync(flow, new Total(1))).Workflow.Warnings;
    }

    private sealed record Total(int Round);
}
