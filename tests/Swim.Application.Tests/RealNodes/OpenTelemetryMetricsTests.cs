using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Swim.Cluster.Tests.OwnCode;
using Swim.Node.Embedding;

namespace Swim.Application.Tests.RealNodes;

[Collection(nameof(WholeProcess))]
[Trait("Speed", "Slow")]
public sealed class OpenTelemetryMetricsTests
{
    private readonly Dictionary<string, Exported> _metrics = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Speed", "Long")]
    public async Task The_SDK_gets_every_metric_of_the_page_with_its_bounds(bool listensBeforeNode)
    {
        await using var app = await StartAsync(listensBeforeNode);
        await app.RunAsync("shop:work");
        await app.RunAsync("builtin:fail", "arguments: { message: no }");

        var beforePage = Collect(app).Keys.ToList();
        var page = await PageAsync(app);
        // A counter or a histogram may have got its first sample in between.
        Collect(app);

        // The metrics of the process are only on the page, because an application's exporter has the runtime's own.
        var names = page.Where(static line => line.StartsWith("# TYPE swim_", StringComparison.Ordinal))
            .Select(static line => line.Split(' ')[2]);
        var sampled = page.Select(static line => line.Split(' ', '{')[0]).ToHashSet();
        var shown = names.Where(name => sampled.Contains(name) || sampled.Contains($"{name}_count")).ToList();
        Assert.True(shown.Count > 100);
        Assert.Empty(shown.Except(_metrics.Keys));
        Assert.Empty(shown.Where(name => page.Contains($"# TYPE {name} gauge")).Except(beforePage));
        var bounds = page.Where(static line => line.StartsWith("swim_task_queue_seconds_bucket", StringComparison.Ordinal))
            .SkipLast(1).Select(static line => double.Parse(line.Split('"')[1], CultureInfo.InvariantCulture)).ToList();
        Assert.All(shown.Where(name => !sampled.Contains(name)), name => Assert.Equal(bounds, _metrics[name].Bounds));
    }

    [Fact]
    public async Task Histograms_reach_a_week_and_keep_their_released_bounds_and_units()
    {
        double[] ofPage = [.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60];
        double[] ofSdk = [0, 5, 10, 25, 50, 75, 100, 250, 500, 750, 1_000, 2_500, 5_000, 7_500, 10_000];
        double[] ofHandlers = [.001, .01, .05, .1, .5, 1, 5, 30, 300, 3_600];
        double[] hours = [3_600, 21_600, 86_400, 604_800];
        await using var app = await StartAsync();
        await app.RunAsync("shop:work");

        Collect(app);

        var (node, handler) = (_metrics["swim_task_queue_seconds"], _metrics["swim.handler.duration"]);
        Assert.Empty(ofPage.Concat(ofSdk).Concat(hours).Except(node.Bounds));
        Assert.Empty(ofHandlers.Concat(hours).Except(handler.Bounds));
        Assert.Equal(("", "s"), (node.Unit, handler.Unit));
    }

    // An exporter appends the unit to the name, and _total to that of a counter, unless the name already has that suffix.
    [Fact]
    public async Task Translation_for_Prometheus_keeps_the_name_of_every_instrument_of_the_node()
    {
        var instruments = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => instruments.Enqueue(instrument) };
        listener.Start();
        await using var app = await StartAsync();
        await app.RunAsync("shop:work");

        var ofNode = instruments.Where(static instrument => instrument.Meter.Name == "Swim.Orchestrator").ToList();

        Assert.True(ofNode.Count > 100);
        Assert.Empty(ofNode.Where(static instrument => !KeepsName(instrument)).Select(static instrument => instrument.Name));

        static bool KeepsName(Instrument instrument)
        {
            var suffix = instrument.Unit switch
            {
                null or "" or ['{', .., '}'] => "",
                "s" => "_seconds",
                "1" => "_ratio",
                var unit => unit,
            };
            var isCounter = instrument.GetType().Name is "Counter`1" or "ObservableCounter`1";
            return instrument.Name.EndsWith(suffix, StringComparison.Ordinal)
                && isCounter == instrument.Name.EndsWith("_total", StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Speed", "Long")]
    public async Task Gauges_follow_the_node_although_nobody_requests_the_page()
    {
        await using var app = await StartAsync();
        await app.RunAsync("shop:work");
        Collect(app);
        Assert.Equal((1, 7), (_metrics["swim_workflows"].Gauge, _metrics["swim_worker_slots"].Gauge));

        await app.RunAsync("shop:work");

        Assert.True(SpinWait.SpinUntil(() => Collect(app)["swim_workflows"].Gauge == 2, TestApp.Patience));
    }

    private static async Task<string[]> PageAsync(TestApp app)
    {
        var parts = await app.Web.Services.GetRequiredService<EmbeddedNode>().Parts;
        var port = parts.Membership.Members.Members[parts.Self].Meta.HttpPort;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return (await http.GetStringAsync($"http://127.0.0.1:{port}/metrics")).Split('\n');
    }

    private Task<TestApp> StartAsync(bool listensBeforeNode = false) => TestApp.NodeAsync(
        swim => swim.AddTask("shop:work", static () => 1).Configure(static worker => worker.Slots = 7)
            .Services.AddOpenTelemetry().WithMetrics(metrics =>
                metrics.AddMeter("Swim", "Swim.Orchestrator").AddReader(new BaseExportingMetricReader(new Exporter(_metrics)))),
        web => web.Services.GetRequiredService(listensBeforeNode ? typeof(MeterProvider) : typeof(SwimClient)));

    private Dictionary<string, Exported> Collect(TestApp app)
    {
        _metrics.Clear();
        Assert.True(app.Web.Services.GetRequiredService<MeterProvider>().ForceFlush());
        return _metrics;
    }

    private sealed record Exported(string Unit, long Gauge, List<double> Bounds);

    private sealed class Exporter(Dictionary<string, Exported> metrics) : BaseExporter<Metric>
    {
        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                foreach (var point in metric.GetMetricPoints())
                {
                    var gauge = metric.MetricType == MetricType.LongGauge ? point.GetGaugeLastValueLong() : 0;
                    var bounds = metric.MetricType == MetricType.Histogram ? BoundsOf(point) : [];
                    metrics[metric.Name] = new Exported(metric.Unit, gauge, bounds);
                }
            }

            return ExportResult.Success;
        }

        private static List<double> BoundsOf(MetricPoint point)
        {
            var bounds = new List<double>();
            foreach (var bucket in point.GetHistogramBuckets()) bounds.Add(bucket.ExplicitBound);
            return bounds[..^1];
        }
    }
}
