using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Cluster.Tests;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.RealNodes;

/// <summary>The daily work in an application that is a real node.</summary>
[Trait("Speed", "Slow")]
public sealed class OwnClientTests
{
    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_trace_has_the_submission_and_its_attempts_with_their_exceptions_and_no_request()
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            // The planner's own spans are for 'swim node', which has no others.
            ShouldListenTo = static source => source.Name != Node.Observability.NodeSpans.SourceName,
            Sample = static (ref options) => options.Name == "order" || options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var app = await TestApp.NodeAsync(AddMailer);
        using var source = new ActivitySource("test");
        using var request = source.StartActivity("order")!;

        var job = await app.Client.EnqueueAsync<Mailer>(m => m.Once());
        await job.WatchAsync().LastAsync().AsTask().WaitAsync(TestApp.Patience);

        var trace = spans.Where(span => span.TraceId == request.TraceId).ToDictionary(static span => span.OperationName);
        Assert.Equal(["mail:once", "submit mail:once"], trace.Keys.Order());
        var (submission, attempt) = (trace["submit mail:once"], trace["mail:once"]);
        Assert.Equal((request.SpanId, job.Id), (submission.ParentSpanId, submission.GetTagItem("swim.workflow.id")));
        Assert.Equal((submission.SpanId, ActivityStatusCode.Error), (attempt.ParentSpanId, attempt.Status));
        string[] attributes = ["system", "operation.name", "operation.type", "destination.name", "message.id"];
        Assert.Equal(["swim", "submit", "send", "mail", job.Id], attributes.Select(name => submission.GetTagItem($"messaging.{name}")));
        Assert.Equal(["swim", "process", "process", "mail", job.Id], attributes.Select(name => attempt.GetTagItem($"messaging.{name}")));
        Assert.Contains(Assert.Single(attempt.Events).Tags, static tag => tag is { Key: "exception.type", Value: "System.IO.IOException" });
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task With_TLS_its_calls_are_in_the_audit_trail_and_another_token_is_judged()
    {
        var audit = Path.GetTempFileName();
        await using (var app = await TestApp.NodeAsync(AddMailer, null, "Swim:Node:Tls=on", $"Swim:Node:Audit={audit}"))
        {
            var job = await app.Client.EnqueueAsync<Mailer>(m => m.Send(7));
            var refusal = await Assert.ThrowsAsync<SwimException>(() => app.Client.StartAsync("tasks: []"));
            var options = app.Web.Services.GetRequiredService<IOptions<SwimClientOptions>>().Value;
            using var byPort = new SwimClient(options);
            var other = await byPort.EnqueueAsync<Mailer>(m => m.Send(8));

            Assert.Equal("INVALID_ARGUMENT", refusal.Code);
            Assert.Equal((await other.StatusAsync()).SubmittedBy, (await job.StatusAsync()).SubmittedBy);
            Assert.Null(app.Web.Services.GetRequiredService<EmbeddedNode>()
                .InvokerOf(options.Servers[0], options with { TokenProvider = static () => "another" }, default));
        }

        var results = File.ReadLines(audit).Select(static line => System.Text.Json.JsonElement.Parse(line))
            .Where(static line => line.GetProperty("method").GetString() is "EnqueueJob" or "SubmitWorkflow")
                .Select(static line => $"{line.GetProperty("result")}");
        Assert.Equal(["BEGUN", "OK", "BEGUN", "INVALID_ARGUMENT", "BEGUN", "OK"], results);
        File.Delete(audit);
    }

    [Fact]
    public async Task A_wait_ends_with_its_token_and_with_the_client()
    {
        await using var app = await TestApp.NodeAsync(AddMailer);
        var job = await app.Client.EnqueueAsync<Mailer>(m => m.Send(7), new() { Delay = TimeSpan.FromDays(1) });
        using var cancel = new CancellationTokenSource();
        var (cancelled, closed) = (job.ResultAsync(cancel.Token), job.ResultAsync());

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        app.Client.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => closed);
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task A_call_before_the_start_says_why_nobody_answers_and_starts_nothing()
    {
        // Bound and not listening: connections are refused, and nobody else gets the port.
        using var port = new Socket(SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var data = Path.Combine(Path.GetTempPath(), $"swim-unused-{Guid.NewGuid():N}");
        var builder = Host.CreateEmptyApplicationBuilder(null);
        AddMailer(builder.Services.AddSwimNode(node => (node.Data, node.GrpcPort) = (data, ((IPEndPoint)port.LocalEndPoint!).Port)));
        using var host = builder.Build();

        var failure = await Assert.ThrowsAsync<SwimException>(
            () => host.Services.GetRequiredService<SwimClient>().EnqueueAsync<Mailer>(m => m.Send(7)));

        Assert.Contains("has not started yet", failure.Message);
        Assert.Contains("use AddSchedule", failure.Message);
        Assert.False(Directory.Exists(data));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Messages_name_settings_and_not_flags()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var wrong = await Assert.ThrowsAsync<OptionsValidationException>(() => TestApp.NodeAsync(AddMailer, null, "Swim:Node:Slots=-1"));
        await using var app = await TestApp.NodeAsync(
            static swim => swim.Services.AddSwimClient(static client => client.RoundsMax = 1),
            null, $"Swim:Node:Seeds={silent.LocalEndpoint}");

        var refusal = await Assert.ThrowsAsync<SwimException>(() => app.Client.ListAsync(new()));

        Assert.Contains("Check Swim:Node:Seeds", refusal.Message);
        Assert.Contains("Swim:Node:Slots", wrong.Message);
        Assert.DoesNotContain("--", wrong.Message);
    }

    [Fact]
    public void The_log_of_an_application_names_settings_but_keeps_commands_and_texts()
    {
        var lines = new KeptLines();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(lines));
        var log = Node.Observability.NodeLogging.LogOf(loggers, default, isInApplication: true);

        log.Noticed("The node's --tls is off: see 'swim node --join', a--tls and --force. Set --keys-file.");
        log.Pools.Printed("w", "--tls");

        Assert.Equal(
            ["The node's Swim:Node:Tls is off: see 'swim node --join', a--tls and --force. Set Swim:Node:KeysFile.", "w: --tls"],
            lines.All.Select(static line => line.Text));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Time_at_a_breakpoint_counts_only_without_a_debugger()
    {
        List<Task<V1.Task>> runs = [StandStillAsync(isDebugged: false, new())];
        // One after another: the later nodes start so quickly that they stand still before their first timer.
        for (var node = 0; node < 6; node++)
        {
            var holding = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            runs.Add(StandStillAsync(isDebugged: true, holding));
            await Task.WhenAny(holding.Task, runs[^1]);
        }

        var ends = await Task.WhenAll(runs);

        Assert.Equal("TIMEOUT", ends[0].Error.Code);
        Assert.All(ends[1..], static end => Assert.Equal((V1.TaskState.Succeeded, null), (end.State, end.Error?.Code)));
    }

    private static void AddMailer(SwimBuilder swim) => swim.AddTasks<Mailer>().Services.AddSingleton<Journal>();

    // The state loop stands still for longer than the attempt may take, and the handler goes on a moment after it.
    private static async Task<V1.Task> StandStillAsync(bool isDebugged, TaskCompletionSource holding)
    {
        var clock = new SkippingClock();
        await using var app = await TestApp.NodeAsync(swim => swim.AddTask("a:slow", HoldAsync, timeout: "10s").Services
            .AddSwimNode(options => options.Node = node => node with { IsDebugged = () => isDebugged, Clock = clock }));
        return await app.RunAsync("a:slow");

        async Task HoldAsync(TaskContext task)
        {
            var parts = await task.Services.GetRequiredService<EmbeddedNode>().Parts;
            await parts.State.InspectRingAsync((ring, _) =>
            {
                holding.TrySetResult();
                clock.Skip(TimeSpan.FromSeconds(11));
                return ring;
            });
            await Task.Delay(isDebugged ? TimeSpan.FromSeconds(1) : TestApp.Patience, task.CancellationToken);
        }
    }

    private sealed class SkippingClock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
    }
}
