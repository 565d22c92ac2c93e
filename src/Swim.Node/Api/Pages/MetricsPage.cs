using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Observability;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Api.Pages;

/// <summary>
/// Serves <c>/metrics</c>, the page that Prometheus scrapes. It combines the counters and histograms that have accumulated since startup
/// with gauges that are read during the scrape.
/// </summary>
internal sealed class MetricsPage : IDisposable
{
    private readonly SemaphoreSlim _scrapeLock = new(1);

    // These metrics aren't on the node's meter, because their names would collide with the runtime's own in an application's exporter.
    private readonly Meter _process = new("SwimMetricsPage");
    private readonly NodeGauges _gauges;
    private readonly PrometheusScrape _scrape;

    /// <summary>
    /// Starts collecting measurements. Create this instance before anything is measured, because earlier measurements are missed.
    /// </summary>
    public MetricsPage(NodeMetrics metrics, Func<NodeParts?> parts, int slots)
    {
        _gauges = new NodeGauges(metrics.Meter, parts, slots);
        ProcessGauges.AddTo(_process);
        _scrape = new PrometheusScrape(metrics.Meter, _process);
        metrics.BeginAtZero();
        metrics.Tasks.AddEmptyHistograms(_scrape);
    }

    public HttpRoute Route => new(
        new(HttpMethods.Get, "/metrics", "Returns the metrics in the Prometheus text format.")
        {
            ContentType = PrometheusScrape.ContentType,
        },
        new("GetMetrics", Audience.Users, Role.Read),
        ScrapeAsync);

    /// <summary>
    /// Returns the current metrics as text. Scrapes run one at a time, so that many requests can't fill the input queues of the node's
    /// loops.
    /// </summary>
    public async Task<string> WriteAsync(CancellationToken cancellation)
    {
        await _scrapeLock.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            await _gauges.RefreshAsync().ConfigureAwait(false);
            return _scrape.Write();
        }
        finally
        {
            _scrapeLock.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _scrape.Dispose();
        _process.Dispose();
        _scrapeLock.Dispose();
    }

    private async Task ScrapeAsync(HttpContext context)
    {
        if (context.Features.Get<ApiCall>() is { Grants.Namespaces.Count: > 0 } call)
            throw call.Deny(call.MissingPermission("the role read in all namespaces, because the metrics cover the whole node"));
        var page = await WriteAsync(context.RequestAborted).ConfigureAwait(false);
        await ProtoJson.WriteAsync(context, PrometheusScrape.ContentType, page).ConfigureAwait(false);
    }
}
