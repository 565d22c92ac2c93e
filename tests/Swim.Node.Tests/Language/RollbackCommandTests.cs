using System.Net;
using System.Text.Json.Nodes;
using Swim.Client;
using Swim.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
[Trait("Speed", "Slow")]
public sealed class RollbackCommandTests(TwoNodes nodes)
{
    private const string Echo = "tool: 'builtin:echo', arguments: { value: 1 }";
    private const string Fail = "tool: 'builtin:fail', arguments: { message: no luck }";
    private const string Charge = $"id: charge, {Echo}, compensate: {{ {Echo} }}";

    [Fact]
    public async Task A_failed_undo_is_shown_listed_and_waived()
    {
        var run = await nodes.Client.StartAsync($$"""
            name: unpaid-debt
            tasks:
              - { id: charge, {{Echo}}, compensate: { {{Fail}}, retry: { max_attempts: 1 } } }
              - { id: ship, depends_on: [charge], {{Fail}} }
            """);
        await EndAsync(run);

        var shown = (await nodes.SwimAsync("get", run.Id)).Out;
        Assert.Matches("charge +[0-9a-f]{16} +UNDO_FAILED +.*no luck", shown);
        Assert.Contains("ROLLBACK_FAILED", shown);
        var letters = JsonNode.Parse(await nodes.PrintAsync("dead-letters", "--name", "unpaid-debt", "-o", "json"))!["letters"]!.AsArray();
        Assert.Equal(["charge UNDO_FAILED", "ship FAILED"], letters.Select(static one => $"{one!["task"]} {one["state"]}"));
        Assert.Contains("No undo is owed for 'ship'", (await nodes.SwimAsync("waive", run.Id, "ship")).Error);
        Assert.Contains("effects waived: 1", await nodes.PrintAsync("waive", run.Id, "charge", "--reason", "paid in cash"));
        Assert.Equal(EffectState.Waived, Assert.Single((await EndAsync(run)).Rollback.Effects).State);
        Assert.Contains("paid in cash", await nodes.PrintAsync("history", run.Id));
        Assert.Contains("undos owed: 0", await nodes.PrintAsync("rollback", run.Id));
        Assert.Equal(WorkflowState.Failed, (await EndAsync(run)).State);
    }

    [Fact]
    public async Task One_element_is_rolled_back_by_command_and_the_rest_over_http()
    {
        var run = await nodes.Client.StartAsync($"tasks: [{{ id: orders, foreach: [a, b, c], rollback: each, tasks: [{{ {Charge} }}] }}]");
        await EndAsync(run);

        Assert.Equal(2, (await nodes.SwimAsync("rollback", run.Id, "--task", " ")).Code);
        Assert.Contains("undos owed: 1", await nodes.PrintAsync("rollback", run.Id, "--task", "orders.1"));
        var one = await EndAsync(run);
        Assert.Equal(HttpStatusCode.OK, await PostAsync(run, "rollback"));
        var all = await EndAsync(run);

        Assert.Equal((WorkflowState.Succeeded, 1), (one.State, one.Rollback.Undone));
        Assert.Equal((WorkflowState.Cancelled, 3), (all.State, all.Rollback.Undone));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_cancel_can_keep_the_effects(bool overHttp)
    {
        var run = await nodes.Client.StartAsync($"tasks: [{{ {Charge} }}, {{ id: gate, wait_for: {{ event: never }} }}]");
        await run.WatchAsync().FirstAsync(static shown => shown.Tasks[0].State == TaskState.Succeeded);

        if (overHttp) Assert.Equal(HttpStatusCode.OK, await PostAsync(run, "cancel-keeping-effects"));
        else await nodes.PrintAsync("cancel", run.Id, "--keep-effects");

        var end = await EndAsync(run);
        Assert.Equal((WorkflowState.Cancelled, null), (end.State, end.Rollback));
    }

    [Fact]
    public async Task A_plan_and_a_graph_show_the_undo()
    {
        var file = nodes.Save("saga.yaml", $"tasks: [{{ id: charge, {Echo}, compensate: {{ {Fail} }} }}]");

        Assert.Matches("(?s)undo +builtin:fail.*no luck.*if_unknown: skip", await nodes.PrintAsync("plan", file));
        Assert.Contains("undo: builtin:fail", await nodes.PrintAsync("graph", file));
    }

    [Fact]
    public async Task A_retry_warns_of_a_refund_that_was_written_by_hand()
    {
        var run = await nodes.Client.StartAsync($"tasks: [{{ id: ship, {Fail} }}]\non_failure: [{{ id: refund, {Echo} }}]");
        await EndAsync(run);

        Assert.Matches("warning: .*refund", await nodes.PrintAsync("retry", run.Id, "--dry-run"));
    }

    private static Task<Workflow> EndAsync(WorkflowHandle run) => run.EndAsync().WaitAsync(TwoNodes.Patience);

    private async Task<HttpStatusCode> PostAsync(WorkflowHandle run, string verb)
    {
        using var http = new HttpClient();
        using var answer = await http.PostAsync(new Uri($"http://127.0.0.1:{nodes.HttpPort}/v1/workflows/{run.Id}/{verb}"), null);
        return answer.StatusCode;
    }
}
