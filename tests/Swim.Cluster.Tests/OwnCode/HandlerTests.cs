using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Swim.Cluster.Tests.OwnCode;

public sealed partial class HandlerTests
{
    [Fact]
    public async Task Each_attempt_has_its_own_scope_and_all_have_one_key()
    {
        var seen = new ConcurrentQueue<(Scoped Service, TaskContext Task)>();
        await using var app = await TestApp.NodeAsync(swim => swim.AddTasks<Billing>().Services.AddScoped<Scoped>().AddSingleton(seen));

        var task = await app.RunAsync("billing:charge", "arguments: { amount: 9.99, day: friday }");

        Assert.Equal("""{"amount":9.99,"note":null,"day":"Friday"}""", task.OutputJson);
        Assert.Equal([1, 2, 3], seen.Select(static one => one.Task.Attempt));
        Assert.Equal(3, seen.Select(static one => one.Service).Distinct().Count(static service => service.IsDisposed));
        Assert.Equal(16, Assert.Single(seen.Select(static one => one.Task.IdempotencyKey).Distinct()).Length);
        Assert.True(seen.First().Task.FencingToken < seen.Last().Task.FencingToken);
    }

    [Fact]
    public async Task The_document_overrides_the_handler_and_the_handler_the_cluster()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim
            .AddTask("a:thrice", static int () => throw new TaskCanceledException("as HttpClient does"), attempts: 3)
            .AddTask("a:plain", static int () => throw new FormatException())
            .AddTask("a:never", static int () => throw new TaskFailedException("DECLINED", "No.") { Retryable = false }, attempts: 3)
            .AddTask("b:endless", static (CancellationToken stop) => Task.Delay(Timeout.Infinite, stop), timeout: "100 ms")
            .AddTask("a:slow", OutlastTimeoutAsync, timeout: "100 ms"));

        Assert.Equal((3, "TaskCanceledException"), Of(await app.RunAsync("a:thrice", "retry: { backoff_ms: 1 }")));
        Assert.Equal((1, "TaskCanceledException"), Of(await app.RunAsync("a:thrice", "retry: { max_attempts: 1 }")));
        Assert.Equal((1, "FormatException"), Of(await app.RunAsync("a:plain")));
        Assert.Equal((1, "DECLINED"), Of(await app.RunAsync("a:never")));
        Assert.Equal((1, "TIMEOUT"), Of(await app.RunAsync("b:endless")));
        Assert.Equal((1, null), Of(await app.RunAsync("a:slow", "timeout_ms: 600000")));
    }

    [Fact]
    public async Task A_value_arrives_through_the_input_and_through_a_signal_whose_no_counts()
    {
        const string Document = """
            tasks:
              - { id: ask, wait_for: { event: answer } }
              - { id: t, tool: 'a:pair', arguments: { item1: $INPUT.item1, item2: '$OUTPUT[ask].item2' } }
            output: $OUTPUT[t]
            """;
        await using var app = await TestApp.NodeAsync(static swim =>
            swim.AddTask("a:pair", static (Tuple<DayOfWeek, Stack<double>> pair) => (pair.Item1, pair.Item2.Peek())));

        var approved = await app.Client.StartAsync(Document, (DayOfWeek.Friday, 0));
        await approved.SignalAsync("answer", app.Client.WriteJson((0, new Stack<double>([1, double.MaxValue]))));
        var rejected = await app.Client.StartAsync(Document, (DayOfWeek.Friday, 0));
        await rejected.SignalAsync("answer", System.Text.Json.JsonSerializer.Serialize(new { Approved = false }));
        var doubtful = await app.Client.StartAsync("tasks: [{ id: w, wait_for: { time: $INPUT.due } }]", new { Due = DateTime.MinValue });

        Assert.Equal((DayOfWeek.Friday, double.MaxValue), await approved.ResultAsync<(DayOfWeek, double)>().WaitAsync(TestApp.Patience));
        Assert.Equal("REJECTED", (await TestApp.EndOfAsync(rejected)).Error.Code);
        Assert.Contains("offset", Assert.Single(doubtful.Warnings));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Values_that_do_not_fit_fail_at_once_and_are_named()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim.AddJsonContext(Generated.Default)
            .AddTask("a:echo", static (Charge charge) => ValueTask.FromResult(charge.Amount), attempts: 3)
            .AddTask("a:odd", static object () => new Unwritable(typeof(int)), attempts: 3)
            .AddTask("a:large", static () => new string('x', 100 << 20), attempts: 3)
            .AddTask("a:save", static (TaskContext task) => task.Checkpoint(new string('x', 40_000)), attempts: 3));

        Assert.Equal("2", (await app.RunAsync("a:echo", "arguments: { Amount: '2' }")).OutputJson);
        Assert.Contains("'amount' is missing", (await app.RunAsync("a:echo", "arguments: { amuont: 2 }")).Error.Message);
        Assert.Contains("'amount' does not fit", (await app.RunAsync("a:echo", "arguments: { amount: much }")).Error.Message);
        var odd = await app.RunAsync("a:odd");
        Assert.Equal((1, "INVALID_RESULT"), Of(odd));
        Assert.Contains(nameof(Unwritable), odd.Error.Message);
        Assert.Equal((1, "RESULT_TOO_LARGE"), Of(await app.RunAsync("a:large")));
        Assert.Equal((1, "CHECKPOINT_TOO_LARGE"), Of(await app.RunAsync("a:save")));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_handler_extends_its_deadline_and_a_silent_one_times_out()
    {
        await using var app = await TestApp.NodeAsync(static swim => swim
            .AddTask("a:silent", static (CancellationToken stop) => Task.Delay(Timeout.Infinite, stop), heartbeatTimeout: "200ms")
            .AddTask("b:endless", static (CancellationToken stop) => Task.Delay(Timeout.Infinite, stop), timeout: "1s")
            .AddTask("a:long", static (TaskContext task) =>
            {
                task.ExtendDeadline(TimeSpan.FromMinutes(10));
                return OutlastTimeoutAsync(task);
            }, timeout: "1s"));

        Assert.Equal((1, "HEARTBEAT_TIMEOUT"), Of(await app.RunAsync("a:silent")));
        // On a busy machine an attempt may time out before it asks for more. Without the extension, all of them would.
        Assert.Equal(V1.TaskState.Succeeded, (await app.RunAsync("a:long", "retry: { max_attempts: 12, backoff_ms: 1 }")).State);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_handler_that_ignores_its_token_frees_its_slot()
    {
        var end = new TaskCompletionSource();
        await using var app = await TestApp.NodeAsync(swim => swim.Configure(static options => options.Slots = 1)
            .AddTask("a:hang", () => end.Task, timeout: "50ms").AddTask("a:next", static () => 7)
            .AddTask("b:block", () => end.Task.Wait(), timeout: "50ms").AddTask("b:next", static () => 8));

        Assert.Equal([(1, "TIMEOUT"), (1, "TIMEOUT")], (await Task.WhenAll(app.RunAsync("a:hang"), app.RunAsync("b:block"))).Select(Of));
        Assert.Equal(("7", "8"), ((await app.RunAsync("a:next")).OutputJson, (await app.RunAsync("b:next")).OutputJson));
        end.SetResult();
    }

    [Fact]
    public async Task The_span_continues_the_trace_of_the_submitter()
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Swim",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(listener);
        await using var app = await TestApp.NodeAsync(
            static swim => swim.AddTask("a:trace", static () => $"{Activity.Current?.DisplayName} {Activity.Current?.TraceId}"));
        using var request = new Activity("request").Start();

        Assert.Equal($"\"a:trace {request.TraceId}\"", (await app.RunAsync("a:trace")).OutputJson);
    }

    [Fact]
    public void A_context_works_without_a_host()
    {
        var task = new TaskContext { Attempt = 2 };
        Assert.Equal(0, task.LastCheckpoint<int>());
        task.Checkpoint((5, "page"));
        task.ReportProgress(0.5);
        task.ExtendDeadline(TimeSpan.FromHours(1));
        Assert.Equal((5, "page"), task.LastCheckpoint<(int, string)>());
    }

    // It returns when a task with the same timeout, which began later, has timed out.
    private static async Task OutlastTimeoutAsync(TaskContext task)
    {
        var later = await task.Services.GetRequiredService<SwimClient>().StartAsync(TestApp.One("b:endless"));
        Assert.Equal("TIMEOUT", (await TestApp.EndOfAsync(later)).Error.Code);
    }

    private static (int, string?) Of(V1.Task task) => (task.Attempt, task.Error?.Code);

    internal sealed record Charge(decimal Amount, string? Note, DayOfWeek Day = DayOfWeek.Monday);

    private sealed record Unwritable(Type Kind);

    [JsonSerializable(typeof(Charge))]
    private sealed partial class Generated : JsonSerializerContext;

    private sealed class Scoped : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Billing(Scoped scoped, ConcurrentQueue<(Scoped, TaskContext)> seen)
    {
        [SwimTask("billing:charge", Attempts = 5)]
        public async Task<Charge> Charge(TaskContext task, Charge charge)
        {
            await Task.Yield();
            seen.Enqueue((scoped, task));
            return task.Attempt < 3 ? throw new IOException() : charge;
        }
    }
}
