using Swim.Client.Workflows;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.Workflows;

/// <summary>Cancels a handler while it runs. That needs a real node, because the test cluster runs one handler at a time.</summary>
[Trait("Speed", "Slow")]
public sealed class LateHandlerTests
{
    [Fact]
    public async Task A_late_charge_in_a_child_is_awaited_and_is_refunded_although_the_run_succeeds()
    {
        var effects = new Effects();
        await using var app = await TestApp.NodeAsync(swim => Scripted.AddTo(swim.AddTasks<SlowBank>(), effects));
        var child = Scripted.Child(AbandonChargeAsync);
        var parent = Scripted.Child(wf => ChildTests.CallAsync(wf, child));

        var run = await app.Client.EnqueueAsync<Scripted>(s => s.RunAsync(parent));
        await run.ResultAsync<string?>().WaitAsync(TestApp.Patience);

        Assert.Equal(["charge", "next", "refund"], effects.Done);
        var undone = Assert.Single((await run.StatusAsync()).Rollback.Effects);
        Assert.Contains("step-1/step-1", $"{undone}", StringComparison.Ordinal);
        Assert.Empty((await app.Client.GetStatusAsync(new() { WorkflowId = run.Id })).StrayEffects);
    }

    private static async Task AbandonChargeAsync(WorkflowContext wf)
    {
        using var stop = new CancellationTokenSource();
        _ = wf.CallAsync((SlowBank b) => b.ChargeAsync(wf.WorkflowId), new() { WaitForStop = true }, undo: b => b.Refund(), stop.Token);
        await wf.WaitForAsync(Scripted.Number);
        stop.Cancel();
        await wf.CallAsync((Tools t) => t.Note("next"));
    }

    public sealed class SlowBank(Effects effects, SwimClient client)
    {
        [SwimTask("slow:charge")]
        public async Task ChargeAsync(string run, TaskContext? task = null, CancellationToken cancel = default)
        {
            await client.Workflow(run).SignalAsync(Scripted.Number, 1, cancel: CancellationToken.None);
            await Task.Delay(Timeout.Infinite, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Without WaitForStop, the next call would overtake this handler here.
            await Task.Delay(200, CancellationToken.None);
            effects.Add(task, "charge");
        }

        [SwimTask("slow:refund")]
        public void Refund(TaskContext? task = null) => effects.Add(task, "refund");
    }
}
