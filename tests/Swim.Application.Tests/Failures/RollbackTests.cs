using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Application.Tests.Failures;

public sealed class RollbackTests
{
    private static readonly Flow<int, int> Order = Billing.Paying.Then(Billing.Shipping);
    private static readonly Flow<int, int> Waiting = Billing.Paying.Delay(TimeSpan.FromDays(1)).Then(Billing.Shipping);
    private static readonly Flow<int[], int[]> Orders = Flow.Identity<int[]>();

    [Fact]
    public async Task A_failure_undoes_in_reverse_order_and_cannot_be_retried_afterwards()
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        outages["ship 7"] = "DECLINED";

        var run = await cluster.Client.StartAsync(Order, 7);

        Assert.Contains("Effects undone: 2", (await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync())).Message);
        Assert.Equal(["reserve 7", "charge 7", "ship 7", "refund 7", "release h7"], journal.Lines);
        Assert.Equal("ROLLED_BACK", (await Assert.ThrowsAsync<SwimException>(() => RetryAsync(cluster, run.Workflow))).Code);
    }

    [Theory]
    [InlineData("cancel", WorkflowState.Cancelled, 2), InlineData("timeout", WorkflowState.Failed, 2)]
    [InlineData("keep", WorkflowState.Cancelled, 0), InlineData("rollback", WorkflowState.Cancelled, 2)]
    public async Task A_waiting_order_is_stopped(string how, WorkflowState state, int undone)
    {
        await using var cluster = Billing.Cluster(out var journal, out _);
        var run = (await cluster.Client.StartAsync(Waiting, 7, new FlowOptions { Timeout = TimeSpan.FromHours(1) })).Workflow;
        await cluster.SettleAsync();

        await (how switch
        {
            "cancel" => run.CancelAsync(),
            "keep" => run.CancelKeepingEffectsAsync(),
            "rollback" => run.RollbackAsync(),
            _ => cluster.AdvanceAsync(TimeSpan.FromHours(2)),
        });

        var end = await run.EndAsync();
        Assert.Equal((state, undone, 2 + undone), (end.State, end.Rollback?.Undone ?? 0, journal.Lines.Count));
    }

    [Fact]
    public async Task A_replaced_order_is_compensated_before_its_replacement_starts()
    {
        await using var cluster = Billing.Cluster(out var journal, out _);
        var options = new FlowOptions { Name = "order", Key = "order", IfKeyExists = KeyRule.Replace };
        var first = (await cluster.Client.StartAsync(Waiting, 7, options)).Workflow;
        await cluster.SettleAsync();

        var second = (await cluster.Client.StartAsync(Waiting, 8, options)).Workflow;
        await cluster.SettleAsync();

        var end = await first.StatusAsync();
        Assert.Equal((WorkflowState.Cancelled, second.Id), (end.State, end.SupersededBy));
        Assert.Equal(["reserve 7", "charge 7", "refund 7", "release h7", "reserve 8", "charge 8"], journal.Lines);
    }

    [Fact]
    public async Task A_success_undoes_nothing_until_somebody_asks()
    {
        await using var cluster = Billing.Cluster(out var journal, out _);
        var run = (await cluster.Client.StartAsync(Order, 7)).Workflow;
        Assert.Null((await run.ResultAsync()).Rollback);

        Assert.Equal(2, (await run.RollbackAsync("returned")).TaskCount);
        await cluster.SettleAsync();
        await run.RollbackAsync();

        Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync()).State);
        Assert.Equal(["refund 7", "release h7"], journal.Lines.Skip(3));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_failed_undo_holds_back_the_others_and_is_kept_until_a_retry_or_a_waiver(bool waives)
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        (outages["ship 7"], outages["refund 7"]) = ("DECLINED", "BANK_DOWN");
        var run = (await cluster.Client.StartAsync(Order, 7)).Workflow;
        await cluster.AdvanceAsync(TimeSpan.FromDays(30));

        var stuck = (await run.StatusAsync()).Rollback;
        Assert.Equal((1, 1, "BANK_DOWN"), (stuck.Failed, stuck.Owed, stuck.Effects[0].Error.Code));
        Assert.Equal(Enumerable.Repeat("refund 7", 10), journal.Lines.Skip(3));
        await Assert.ThrowsAsync<SwimException>(() => cluster.Client.DeleteAsync(new DeleteWorkflowRequest { WorkflowId = run.Id }));
        outages.Clear();
        await (waives ? run.WaiveAsync(stuck.Effects[0].Task) : (Task)RetryAsync(cluster, run));

        var end = await run.EndAsync();
        Assert.Equal((WorkflowState.Failed, 2, 0), (end.State, end.Rollback.Undone, end.Rollback.Failed));
        Assert.Equal(waives ? ["release h7"] : ["refund 7", "release h7"], journal.Lines.Skip(13));
    }

    [Theory]
    [InlineData(FlowIfUnknown.Skip, "charge 7", null)]
    [InlineData(FlowIfUnknown.Run, "charge 7", "void h7 0 False"), InlineData(FlowIfUnknown.Skip, "ship 7", "void h7 7 True")]
    public async Task A_step_without_a_success_is_undone_only_if_it_says_so(FlowIfUnknown ifUnknown, string failing, string? undo)
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        outages[failing] = "TIMEOUT";
        var charge = Billing.Charging.Undo(Flow.Step((Billing b, FlowUndo<Hold, int> told) => b.Void(told)), ifUnknown);

        var run = await cluster.Client.StartAsync(Billing.Reserving.Then(charge).Then(Billing.Shipping), 7);

        var effect = Assert.Single((await run.Workflow.EndAsync()).Rollback.Effects);
        Assert.Equal(undo is null ? EffectState.Unknown : EffectState.Undone, effect.State);
        Assert.Equal(undo is null ? failing : $"{undo} {effect.Key}", journal.Lines[^1]);
    }

    [Theory, InlineData(true, "refund 2"), InlineData(false, "refund 1,refund 2")]
    public async Task Elements_roll_back_alone_or_together(bool isEach, string refunds)
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages);
        outages["ship 2"] = "DECLINED";

        var run = await cluster.Client.StartAsync(isEach ? Orders.MapSagas(Order, 1) : Orders.Map(Order, 1), [1, 2]);

        Assert.NotEqual(WorkflowState.Succeeded, (await run.Workflow.EndAsync()).State);
        Assert.Equal(refunds.Split(','), journal.Lines.Where(static line => line.StartsWith("refund", StringComparison.Ordinal)).Order());
    }

    [Fact]
    public async Task A_loop_of_sagas_that_tolerates_failures_succeeds_with_their_refunds()
    {
        await using var cluster = Billing.Cluster(out var journal, out var outages, nodes: 3);
        for (var order = 0; order < 100; order += 10) outages[$"ship {order}"] = "DECLINED";

        var run = await cluster.Client.StartAsync(Orders.ForEachSaga(Order, toleratePercent: 10), [.. Enumerable.Range(0, 100)]);

        Assert.Equal(new FlowCounts(100, 90, 10), await run.ResultAsync());
        Assert.Equal((20, 320), ((await run.Workflow.StatusAsync()).Rollback.Undone, journal.Lines.Count));
    }

    [Fact]
    public async Task An_element_that_is_stopped_half_way_as_not_needed_is_undone()
    {
        await using var cluster = Billing.Cluster(out var journal, out _);

        var run = await cluster.Client.StartAsync("""
            tasks:
              - id: offers
                foreach: [1000, 9000]
                rollback: each
                complete: first
                tasks:
                  - id: charge
                    tool: billing:charge
                    arguments: { order: $INDEX }
                    compensate: { tool: "billing:refund", arguments: { order: $INDEX } }
                  - { id: ship, depends_on: [charge], tool: "builtin:delay", arguments: { ms: $ITEM } }
            """);

        Assert.Equal(1, (await run.ResultAsync()).Rollback.Undone);
        Assert.Equal(["charge 0", "charge 1", "refund 1"], journal.Lines.Order());
    }

    [Fact]
    public async Task A_retry_of_a_part_cannot_undo_what_a_cancel_was_told_to_keep()
    {
        await using var cluster = Billing.Cluster(out var journal, out _);
        var run = (await cluster.Client.StartAsync(Waiting.Finally(Billing.Shipping), 7)).Workflow;
        await cluster.SettleAsync();
        await run.CancelKeepingEffectsAsync();
        var cleanUp = (await run.EndAsync()).Tasks[^1].Id;

        var request = new RetryWorkflowRequest { WorkflowId = run.Id, TaskId = cleanUp };
        Assert.Equal("RETRY_ALL", (await Assert.ThrowsAsync<SwimException>(() => cluster.Client.RetryAsync(request))).Code);
        await RetryAsync(cluster, run);
        await cluster.AdvanceAsync(TimeSpan.FromDays(2));

        Assert.Equal(WorkflowState.Succeeded, await run.StateAsync());
        Assert.DoesNotContain("refund 7", journal.Lines);
    }

    [Fact]
    public async Task An_undo_reads_the_output_of_a_returned_workflow_and_can_name_an_output_in_its_keys()
    {
        await using var cluster = Billing.Cluster(out var journal, out _);

        var run = await cluster.Client.StartAsync("""
            tasks:
              - { id: a, tool: "billing:delegate", compensate: { tool: "billing:refund", arguments: { order: "$OUTPUT[a]" } } }
              - id: b
                depends_on: [a]
                tool: stock:reserve
                arguments: { order: 1 }
                compensate: { tool: "stock:release", arguments: { hold: any }, concurrency: "$OUTPUT[b].id" }
              - { id: c, depends_on: [b], tool: "flow:fail", arguments: { message: no } }
            """);

        Assert.Equal(2, (await run.EndAsync()).Rollback.Undone);
        Assert.Equal(["release any", "refund 7"], journal.Lines.TakeLast(2));
    }

    [Fact]
    public async Task A_workflow_without_undos_says_that_it_has_none()
    {
        await using var cluster = Billing.Cluster(out _, out _);
        var run = (await cluster.Client.StartAsync(Billing.Shipping, 7)).Workflow;

        Assert.Equal("NOTHING_TO_UNDO", (await Assert.ThrowsAsync<SwimException>(() => run.RollbackAsync())).Code);
    }

    private static Task<RetryWorkflowResponse> RetryAsync(SwimTestCluster cluster, WorkflowHandle run) =>
        cluster.Client.RetryAsync(new RetryWorkflowRequest { WorkflowId = run.Id });
}
