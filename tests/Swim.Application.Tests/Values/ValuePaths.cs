using System.Collections.Concurrent;
using Swim.Application.Tests.Outbox;
using Swim.Client.Workflows;
using Swim.EntityFrameworkCore;

namespace Swim.Application.Tests.Values;

/// <summary>Sends one value along each of the paths that Swim offers, on a test cluster.</summary>
internal abstract class ValuePaths : IAsyncDisposable
{
    public const string Entity = "entity";

    public static readonly string[] All =
        ["argument", "only argument", "result", "checkpoint", "schedule", "outbox", "signal", "reply", "step", "step result", Entity];

    // Workflow classes get no services, so the values are found by a header.
    protected static ConcurrentDictionary<string, object?> Sent { get; } = new();

    protected static ConcurrentDictionary<string, object?> Received { get; } = new();

    public static ValuePaths For(Type type, string database) =>
        (ValuePaths)Activator.CreateInstance(typeof(ValuePaths<>).MakeGenericType(type), database)!;

    /// <summary>Returns the value that has arrived, or throws the error that the sender or an operator would see.</summary>
    public abstract Task<object?> SendAsync(string path, object? value);

    public abstract ValueTask DisposeAsync();
}

/// <inheritdoc/>
internal sealed class ValuePaths<T>(string database) : ValuePaths
{
    private static readonly SwimEvent<T> Signal = new("signal");
    private static readonly SwimRequest<T> Request = new("request");

    private SwimTestCluster? _cluster;

    public override async Task<object?> SendAsync(string path, object? value)
    {
        var id = Guid.NewGuid().ToString("N");
        Sent[id] = value;
        try
        {
            await SendAsync(_cluster ??= Start(), path, id, (T)value!);
            return Received.TryGetValue(id, out var received) ? received : throw new TimeoutException("Nothing has arrived or failed.");
        }
        catch (Exception error) when (error is InvalidOperationException or SwimException)
        {
            // A blocked run stops its test cluster. The paths that can block come after the outbox.
            await DisposeAsync();
            (_cluster, database) = (null, "");
            throw;
        }
    }

    public override ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;

    private static async Task SendAsync(SwimTestCluster cluster, string path, string id, T value)
    {
        var (swim, headers) = (cluster.Client, new Dictionary<string, string> { ["id"] = id });
        var options = new JobOptions { Attempts = path == "checkpoint" ? 2 : 1, Headers = headers };
        await using var scope = cluster.Services.CreateAsyncScope();
        switch (path)
        {
            case "argument":
                await (await swim.EnqueueAsync<Handlers>(_ => Handlers.Take(id, value), options)).ResultAsync();
                break;
            case "only argument":
                await (await swim.EnqueueAsync<Handlers>(_ => Handlers.TakeOnly(value, null!), options)).ResultAsync();
                break;
            case "result":
                Received[id] = await (await swim.EnqueueAsync((Handlers _) => Handlers.Give(id), options)).ResultAsync();
                break;
            case "checkpoint":
                var job = await swim.EnqueueAsync<Handlers>(_ => Handlers.Resume(id, null!), options);
                await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
                await job.ResultAsync();
                break;
            case "schedule":
                await scope.ServiceProvider.GetRequiredService<ISwimJobs>()
                    .SetScheduleAsync<Handlers>("yearly", "0 0 29 2 *", _ => Handlers.Take(id, value), new() { Attempts = 1 });
                await swim.Workflow((await swim.TriggerScheduleAsync(new() { Name = "yearly" })).WorkflowId).ResultAsync();
                break;
            case "outbox":
                var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
                db.Enqueue<Handlers>(_ => Handlers.Take(id, value), options with { Key = id });
                await db.SaveChangesAsync();
                await cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
                await (await swim.FindAsync(id))!.ResultAsync();
                break;
            default:
                var run = await swim.EnqueueAsync<Methods>(methods => methods.RunAsync(path), new() { Headers = headers });
                if (path == "signal") await run.SignalAsync(Signal, value);
                if (path == "reply") Received[id] = await run.AskAsync(Request);
                await cluster.SettleAsync();
                await run.ResultAsync();
                break;
        }
    }

    private SwimTestCluster Start() => new(swim =>
    {
        swim.AddTasks<Handlers>().AddWorkflows<Methods>();
        if (database.Length > 0) swim.AddOutbox<ShopDb>().Services.AddDbContext<ShopDb>(options => ShopDb.Connect(options, database));
    });

    private sealed class Handlers
    {
        [SwimTask("values:take", Attempts = 1)]
        public static void Take(string id, T value) => Received[id] = value;

        [SwimTask("values:take-only")]
        public static void TakeOnly(T value, TaskContext task) => Received[task.Headers["id"]] = value;

        [SwimTask("values:give", Attempts = 1)]
        public static T Give(string id) => (T)Sent[id]!;

        [SwimTask("values:resume")]
        public static void Resume(string id, TaskContext task)
        {
            if (task.CheckpointJson.Length > 0)
            {
                Received[id] = task.LastCheckpoint<T>();
                return;
            }

            task.Checkpoint(Give(id));
            throw new IOException("The next attempt reads the checkpoint.");
        }
    }

    private sealed class Methods(WorkflowContext wf)
    {
        [SwimWorkflow("run")]
        public async Task RunAsync(string path)
        {
            var id = wf.Headers["id"];
            var (value, isAsked) = (Handlers.Give(id), false);
            if (path == "signal") Received[id] = await wf.WaitForAsync(Signal);
            if (path == "step") await wf.CallAsync<Handlers>(_ => Handlers.Take(id, value));
            if (path == "step result") Received[id] = await wf.CallAsync((Handlers _) => Handlers.Give(id));
            if (path == Entity) wf.ContinueAs((Methods next) => next.ContinueAsync(value, 1));
            if (path != "reply") return;
            wf.On(Request, Reply);
            await wf.WaitUntilAsync(() => isAsked);

            T Reply()
            {
                isAsked = true;
                return value;
            }
        }

        [SwimWorkflow("continue")]
        public Task ContinueAsync(T state, int round)
        {
            if (round == 1) Received[wf.Headers["id"]] = state;
            return Task.CompletedTask;
        }
    }
}
