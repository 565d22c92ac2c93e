namespace Swim.Application.Tests.Flows;

public sealed class RepeatedSignalTests
{
    private const string Shared = "tasks: [{ id: each, foreach: [1, 2], wait_for: { event: approval } }]";

    private static readonly SwimEvent<int> Bought = new("bought");
    private static readonly SwimEvent<bool> Approval = new("approval");
    private static readonly FlowStep<Total, TaskResult<Total>> Add = Flow.Step<Total, TaskResult<Total>>("points:add");
    private static readonly Flow<Total, Total> Same = Flow.Identity<Total>();
    private static readonly Flow<Total, Total> Ask = Same.WaitFor(Approval, null, (total, _) => total);

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_recursive_flow_fails_unless_each_round_has_its_own_event(bool hasOwnEvent)
    {
        var flow = Same.WaitFor(Bought, null, (total, _) => total, by: hasOwnEvent ? total => total.Round : null).Bind(Add);
        await using var cluster = Returning(total => total.Round == 2 ? total : TaskResult.Workflow(flow, new Total(total.Round + 1)));

        var run = await cluster.Client.StartAsync(flow, new Total(1));
        await run.Workflow.SignalAsync(hasOwnEvent ? Bought.For(1) : Bought, 1);
        if (hasOwnEvent) await run.Workflow.SignalAsync(Bought.For(2), 1);

        if (hasOwnEvent) Assert.Equal(new Total(2), await run.ResultAsync());
        else Assert.Matches("^INVALID_WORKFLOW.* waits for 'bought', as another task .*'by: x => x.Id'", await FailureOfAsync(run));
    }

    [Fact]
    public async Task Only_one_element_of_a_loop_may_return_an_approval_with_a_constant_name()
    {
        await using var cluster = Returning(static total => total.Round == 0 ? total : TaskResult.Workflow(Ask, total));
        var flow = Flow.Identity<Total[]>().Map(Same.Bind(Add));

        var one = await cluster.Client.StartAsync(flow, [new Total(0), new Total(1)]);
        var two = await cluster.Client.StartAsync(flow, [new Total(1), new Total(2)]);
        var unclear = await Assert.ThrowsAsync<SwimException>(() => one.Workflow.SignalAsync("approval", "7"));
        await one.Workflow.SignalAsync(Approval, true);
        await two.Workflow.SignalAsync(Approval, true);

        Assert.Equal("UNCLEAR_ANSWER", unclear.Code);
        Assert.Equal([new Total(0), new Total(1)], await one.ResultAsync());
        Assert.Contains("waits for 'approval', as another task", await FailureOfAsync(two));
    }

    [Fact]
    public async Task Approvals_with_one_name_are_accepted_only_in_different_branches()
    {
        await using var cluster = Returning(static total => TaskResult.Workflow(Ask, total));
        var branches = Same.If(total => total.IsLarge, Ask, Same.If(total => total.IsUrgent, Ask, Same.Bind(Add)));

        var run = await cluster.Client.StartAsync(branches, new Total(1));
        await run.Workflow.SignalAsync(Approval, true);
        var parallel = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Client.StartAsync(Ask.Zip(Ask), new Total(1)));

        Assert.Equal(new Total(1), await run.ResultAsync());
        Assert.Contains("would answer two approvals", parallel.Message);
    }

    [Fact]
    public async Task A_shared_approval_is_rejected_in_a_new_document_but_not_in_an_outbox_row()
    {
        await using var cluster = Returning(static total => total);
        var client = cluster.Client;

        await client.SubmitAsync(new() { Document = Shared, FromOutbox = true });
        var submitted = await Assert.ThrowsAsync<SwimException>(() => client.StartAsync(Shared));
        var scheduled = await Assert.ThrowsAsync<SwimException>(() =>
            client.CreateScheduleAsync(new() { Name = "s", Cron = "@daily", Document = Shared }));
        var validated = await client.ValidateAsync(new() { Document = Shared });

        Assert.All(
            [submitted.Message, scheduled.Message, Assert.Single(validated.Problems).Message],
            static message => Assert.Contains("such as 'approval-$INDEX'", message));
    }

    private static SwimTestCluster Returning(Func<Total, TaskResult<Total>> add) => new(swim => swim.AddTask("points:add", add));

    private static async Task<string> FailureOfAsync<T>(FlowHandle<T> run)
    {
        var error = (await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync())).Error!;
        return $"{error.Code}: {error.Message}";
    }

    private sealed record Total(int Round, bool IsLarge = false, bool IsUrgent = false);
}
