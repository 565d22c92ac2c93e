using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.RealNodes;

[Trait("Speed", "Slow")]
public sealed class SerilogTests
{
    private const string Hint = "writeToProviders: true";

    private readonly Sink _sink = new();

    private int Hints => _sink.Templates.Count(static text => text.Contains(Hint));

    [Theory]
    [InlineData(LogEventLevel.Information)]
    [InlineData(LogEventLevel.Warning)]
    public async Task If_it_writes_to_providers_a_job_keeps_its_log(LogEventLevel level)
    {
        await using var app = await StartAsync(level, writeToProviders: true);

        var log = await LogOfFailureAsync(app);

        Assert.Contains("The card is old", log);
        Assert.Contains("IOException: The bank is away", log);
        Assert.DoesNotContain(Hint, log);
        Assert.Equal(0, Hints);
    }

    [Theory]
    [InlineData(LogEventLevel.Information, 1)]
    [InlineData(LogEventLevel.Warning, 0)]
    public async Task Else_each_failed_job_has_a_hint_and_the_application_gets_one(LogEventLevel level, int atStart)
    {
        await using var app = await StartAsync(level, writeToProviders: false);
        Assert.Equal(atStart, Hints);

        Assert.Contains(Hint, await LogOfFailureAsync(app));
        Assert.Contains(Hint, await LogOfFailureAsync(app));
        Assert.Equal(1, Hints);
    }

    private static void Pay(TaskContext context)
    {
        var log = context.Services.GetRequiredService<ILogger<SerilogTests>>();
        LoggerMessage.Define(LogLevel.Warning, 1, "The card is old")(log, null);
        throw new IOException("The bank is away.");
    }

    private static async Task<string> LogOfFailureAsync(TestApp app)
    {
        var run = await app.Client.StartAsync(TestApp.One("shop:pay"));
        await TestApp.EndOfAsync(run);
        return $"{await app.Client.LogsAsync(new() { WorkflowId = run.Id, TaskId = "t" })}";
    }

    private Task<TestApp> StartAsync(LogEventLevel level, bool writeToProviders) => TestApp.NodeAsync(swim => swim.AddTask("shop:pay", Pay)
        .Services.AddSerilog(log => log.MinimumLevel.Is(level).WriteTo.Sink(_sink), preserveStaticLogger: true, writeToProviders));

    private sealed class Sink : ILogEventSink
    {
        public ConcurrentQueue<string> Templates { get; } = new();

        public void Emit(LogEvent logEvent) => Templates.Enqueue(logEvent.MessageTemplate.Text);
    }
}
