using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Swim.Application.Tests.Outbox;
using Swim.Client.Workflows;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.EntityFrameworkCore;
using static Swim.Application.Tests.Workflows.MethodCluster;

namespace Swim.Application.Tests.Workflows;

/// <summary>Runs workflow methods on real nodes.</summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class MethodNodeTests(Databases databases)
{
    private readonly Effects _effects = new();

    [Fact]
    public async Task A_run_starts_from_the_outbox_and_ends_in_the_node()
    {
        var connection = await databases.NewAsync(Databases.Sqlite);
        await using var app = await TestApp.NodeAsync(swim => Shops.Add(Shop.AddTo(swim, _effects), connection));
        await using var scope = app.Web.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();

        db.Enqueue<Shop>(s => s.CheckoutAsync(Large), new() { Key = "order-7" });
        await db.SaveChangesAsync();
        await TestCluster.UntilAsync("the order is charged", () => Task.FromResult(_effects.Attempts > 0));
        var run = (await app.Client.FindAsync("order-7"))!;
        await run.SignalAsync(Shop.Approved, new Approval(true));

        Assert.Equal(new Receipt("p7", "parcel 7"), await run.ResultAsync<Receipt>().WaitAsync(TestApp.Patience));
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Speed", "Long")]
    public async Task Corrected_code_continues_a_blocked_run_from_a_journal_of_several_pages(bool isInWorker)
    {
        const string Name = nameof(MethodNodeTests);
        await using var app = await TestApp.NodeAsync(isInWorker ? static _ => { } : Add);
        Scripted.Set(Name, static wf => PayAsync(wf, parts: 0));
        var run = await app.Client.EnqueueAsync((Scripted s) => s.RunAsync(Name));
        await using (await StartWorkerAsync())
        {
            await TestCluster.UntilAsync("the run is blocked", async () =>
                (await app.Client.GetStatusAsync(new() { WorkflowId = run.Workflow.Id })).BlockedMessage
                    .StartsWith("DivideByZeroException at MethodNodeTests.cs:", StringComparison.Ordinal));
        }

        Scripted.Set(Name, static wf => PayAsync(wf, parts: 2));
        await using var corrected = await StartWorkerAsync();

        Assert.Equal("p7 10", await run.ResultAsync().WaitAsync(TestApp.Patience));
        Assert.Equal(["charge 20"], _effects.Done);

        async Task<TestApp?> StartWorkerAsync() => isInWorker
            ? await TestApp.WorkerAsync(Add, [.. app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value.Servers])
            : null;
    }

    [Fact]
    public async Task Steps_keep_the_limit_of_their_handler_and_hold_up_no_decision()
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = 0;
        await using var app = await TestApp.NodeAsync(swim => Add(swim.Use(async (task, next) =>
        {
            Interlocked.Increment(ref running);
            await release.Task.WaitAsync(task.CancellationToken);
            await next();
        })));
        Booking[] bookings = [new(1, "Ada", []), new(2, "Ada", []), new(3, "Bob", [])];
        Scripted.Set("limits", async wf =>
        {
            var all = Task.WhenAll(bookings.Select(booking => wf.CallAsync((Tools t) => t.ReleaseAsync(booking))));
            wf.SetStatus(await wf.WaitForAsync(Scripted.Number));
            await all;
        });

        var run = await app.Client.EnqueueAsync<Scripted>(s => s.RunAsync("limits"));
        await TestCluster.UntilAsync("both guests are served", () => Task.FromResult(running >= 2));
        await run.SignalAsync(Scripted.Number, 5);
        await TestCluster.UntilAsync("the signal is received", async () => await run.StatusAsync<int>() == 5);
        Assert.Equal(2, running);
        release.SetResult();

        await run.ResultAsync().WaitAsync(TestApp.Patience);
        Assert.Equal(3, _effects.Done.Count);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_run_that_a_malformed_signal_blocks_shows_in_the_health_and_can_be_cancelled()
    {
        await using var app = await TestApp.NodeAsync(Add);
        var run = await app.Client.EnqueueAsync<Shop>(s => s.CheckoutAsync(Large));

        await run.SignalAsync("approval", "[1]");
        await TestCluster.UntilAsync("the run is blocked", async () =>
            (await app.Client.GetStatusAsync(new() { WorkflowId = run.Id })).BlockedCode == "UNREADABLE_VALUE");
        var health = app.Web.Services.GetRequiredService<HealthCheckService>();
        await TestCluster.UntilAsync("the health names the run", async () =>
            (await health.CheckHealthAsync()).Entries["swim"] is { Status: HealthStatus.Degraded, Description: { } text }
            && text.Contains($"are blocked: 1, such as {run.Id}", StringComparison.Ordinal));
        await run.CancelAsync();

        Assert.Equal(WorkflowState.Cancelled, (await run.EndAsync().WaitAsync(TestApp.Patience)).State);
        Assert.Equal(["charge 2000", "refund p7"], _effects.Done);
    }

    private static async Task<string> PayAsync(WorkflowContext wf, int parts)
    {
        var paid = await wf.CallAsync((IBank b) => b.ChargeAsync(7, 20), undo: (b, payment) => b.RefundAsync(payment.Id));
        for (var round = 0; round < 4; round++) await wf.CallAsync("builtin:echo", new { value = new string('x', 300_000) });
        return $"{paid.Id} {20 / parts}";
    }

    private void Add(SwimBuilder swim) => Scripted.AddTo(swim, _effects);
}
