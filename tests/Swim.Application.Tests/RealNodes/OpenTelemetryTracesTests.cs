using System.Collections.Concurrent;
using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Swim.Cluster.Tests.OwnCode;

namespace Swim.Application.Tests.RealNodes;

[Collection(nameof(WholeProcess))]
[Trait("Speed", "Slow")]
public sealed class OpenTelemetryTracesTests
{
    private const string Job = "tasks: [{ id: t, tool: 'shop:work' }]";

    private readonly ConcurrentQueue<Activity> _spans = new();

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(.25, 10, 40)]
    [InlineData(1, 100, 100)]
    [Trait("Speed", "Long")]
    public async Task The_root_sampler_keeps_or_drops_all_spans_of_a_workflow_without_a_trace(double ratio, int least, int most)
    {
        var ids = await RunAsync(Job, 100, new TraceIdRatioBasedSampler(ratio), "Swim.Orchestrator");

        var kept = ids.Where(id => Keeps(new TraceIdRatioBasedSampler(ratio), id)).ToList();
        Assert.InRange(kept.Count, least, most);
        Assert.Equal(kept.Concat(kept).Order(), _spans.Select(static span => span.TraceId.ToString()).Order());
    }

    [Fact]
    public async Task The_spans_of_node_and_handler_follow_the_decision_about_the_submission()
    {
        await RunAsync(Job, 100, new TraceIdRatioBasedSampler(.5), "Swim", "Swim.Orchestrator");

        var traces = _spans.CountBy(static span => span.TraceId).ToList();
        Assert.InRange(traces.Count, 1, 99);
        Assert.All(traces, static trace => Assert.Equal(4, trace.Value));
    }

    [Theory]
    [InlineData("tool: 'shop:work'")]
    [InlineData("tool: 'shop:work', foreach: [1]")]
    [InlineData("tasks: [{ id: inner, tool: 'shop:work' }]")]
    [InlineData("tasks: [{ id: inner, tool: 'shop:work' }], foreach: [1]")]
    public async Task One_attribute_finds_both_spans_of_an_attempt(string fields)
    {
        await RunAsync($"tasks: [{{ id: t, {fields} }}]", 1, new AlwaysOnSampler(), "Swim", "Swim.Orchestrator");

        var spans = _spans.Where(static span => span.OperationName == "shop:work").ToDictionary(static span => span.Source.Name);
        var task = Assert.IsType<string>(spans["Swim"].GetTagItem("swim.task.id"));
        Assert.Equal(task, spans["Swim.Orchestrator"].GetTagItem("swim.task.id"));
        Assert.StartsWith("t", (string?)spans["Swim.Orchestrator"].GetTagItem("swim.task"));
    }

    [Fact]
    public async Task Other_spans_still_get_their_trace_from_the_generator_of_the_application()
    {
        var own = ActivityTraceId.CreateRandom();
        Activity.TraceIdGenerator = () => own;
        try
        {
            var ids = await RunAsync(Job, 1, new AlwaysOnSampler(), "Swim.Orchestrator");
            using var other = new Activity("other");

            Assert.Equal(ids, _spans.Select(static span => span.TraceId.ToString()).Distinct());
            Assert.Equal(own, other.Start().TraceId);
        }
        finally
        {
            Activity.TraceIdGenerator = null;
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_listener_that_throws_or_blocks_holds_up_no_work(bool throws)
    {
        var released = new TaskCompletionSource();
        await using var app = await TestApp.NodeAsync(static swim => swim.AddTask("shop:work", static () => 1));
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Swim.Orchestrator",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = _ => (throws ? throw new IOException("The collector is away.") : released.Task).Wait(2 * TestApp.Patience),
        };
        ActivitySource.AddActivityListener(listener);

        for (var job = 0; job < 3; job++) Assert.Equal("1", (await app.RunAsync("shop:work")).OutputJson);

        released.SetResult();
    }

    private static bool Keeps(Sampler sampler, string trace) =>
        sampler.ShouldSample(new(default, ActivityTraceId.CreateFromString(trace), "", default)).Decision != SamplingDecision.Drop;

    // The keys fix the IDs. When this returns, the node has stopped, so no span is still to come.
    private async Task<string[]> RunAsync(string document, int count, Sampler root, params string[] sources)
    {
        await using var app = await TestApp.NodeAsync(swim => swim.AddTask("shop:work", static () => 1)
            .Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddSource(sources).SetSampler(new ParentBasedSampler(root))
                .AddProcessor(new SimpleActivityExportProcessor(new Exporter(_spans)))));
        var runs = Enumerable.Range(0, count).Select(key => app.Client.RunAsync(new() { Document = document, IdempotencyKey = $"{key}" }));
        return [.. (await Task.WhenAll(runs).WaitAsync(TestApp.Patience)).Select(static run => run.WorkflowId)];
    }

    private sealed class Exporter(ConcurrentQueue<Activity> spans) : BaseExporter<Activity>
    {
        public override ExportResult Export(in Batch<Activity> batch)
        {
            foreach (var span in batch) spans.Enqueue(span);
            return ExportResult.Success;
        }
    }
}
