using Microsoft.AspNetCore.Http;
using Swim.Core.Primitives;
using Swim.Node.Calls;
using Swim.Node.Http;
using Swim.Node.Observability;
using Swim.Node.Serving;

namespace Swim.Node.Api.Pages;

/// <summary>The page that Prometheus scrapes: from the first moment all that the node measures, and what it is like when it is asked.</summary>
internal sealed class MetricsPage : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly NodeGauges _gauges;
    private readonly PrometheusScrape _scrape;

    /// <summary>Adds up from here on, so before anything can be counted.</summary>
    public MetricsPage(NodeMetrics metrics, Func<NodeParts?> parts, int slots)
    {
        _gauges = new NodeGauges(metrics.Meter, parts, slots);
        ProcessGauges.AddTo(metrics.Meter);
        _scrape = new PrometheusScrape(metrics.Meter);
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

    /// <summary>The page as it is now. One at a time, so that many requests do not fill the queues of the loops.</summary>
    public async Task<string> WriteAsync(CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            await _gauges.LookAsync().ConfigureAwait(false);
            return _scrape.Write();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _scrape.Dispose();
        _turn.Dispose();
    }

    private async Task ScrapeAsync(HttpContext context)
    {
        var page = await WriteAsync(context.RequestAborted).ConfigureAwait(false);
        await ProtoJson.WriteAsync(context, PrometheusScrape.ContentType, page).ConfigureAwait(false);
    }
}
