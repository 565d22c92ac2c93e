using Swim.Application.Tests.Workflows.Runtime;
using Swim.Client.Workflows;

namespace Swim.Application.Tests.Values;

/// <summary>The constants in compensations and returned flows are checked like any other value.</summary>
public sealed class LostConstantTests
{
    private interface IBank
    {
        [SwimTask("bank:charge")]
        Receipt Charge(Receipt value);

        [SwimTask("bank:refund")]
        void Refund(string token, Settable<int> reason);
    }

    [Fact]
    public async Task A_new_compensation_is_blocked_but_a_recorded_one_replays()
    {
        var blocked = await new PlayedRun(static wf => ChargeAsync(wf, new Extended<int>())).FinishAsync();
        Assert.Matches("^INVALID_STEP.*Extended<Int32> would lose", blocked);

        foreach (var usesIgnored in new[] { false, true })
        {
            var run = new PlayedRun(static wf => ChargeAsync(wf, new()));
            await run.DecideAsync();
            run.Deploy(wf => usesIgnored
                ? wf.CallAsync((IBank b) => b.Charge(new(1, "")), undo: (b, receipt) => b.Refund(receipt.Token, null!))
                : ChargeAsync(wf, new Extended<int>()));
            Assert.Equal("", await run.FinishAsync());
        }
    }

    [Fact]
    public async Task The_error_of_a_task_names_the_member()
    {
        var wallet = Wallet.Of(1);
        await using var cluster = new SwimTestCluster(swim => swim.AddTask("a:result", () => wallet)
            .AddTask("a:flow", () => TaskResult.Workflow(Flow.Identity<int>().Select(_ => wallet), 1)));

        foreach (var tool in new[] { "a:result", "a:flow" })
        {
            var run = await cluster.Client.StartAsync($"tasks: [{{ id: t, tool: '{tool}' }}]");
            Assert.Contains("Wallet._cents", (await Assert.ThrowsAsync<WorkflowFailedException>(() => run.ResultAsync())).Message);
        }
    }

    private static Task<Receipt> ChargeAsync(WorkflowContext wf, Settable<int> reason) =>
        wf.CallAsync((IBank b) => b.Charge(new(1, "")), undo: (b, receipt) => b.Refund("token", reason));

    private sealed record Receipt(int Id, [property: Newtonsoft.Json.JsonIgnore] string Token);
}
