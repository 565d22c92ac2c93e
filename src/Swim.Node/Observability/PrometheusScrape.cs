using System.Diagnostics.Metrics;
using System.Text;

namespace Swim.Node.Observability;

/// <summary>
/// Collects the measurements of some meters, and writes them in the Prometheus text format 0.0.4. Create it before the first measurement,
/// because earlier ones are missed.
/// </summary>
internal sealed class PrometheusScrape : IDisposable
{
    /// <summary>The content type of <see cref="Write"/>.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly MeterListener _listener = new();
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, MetricSeries> _metrics = new(StringComparer.Ordinal);

    public PrometheusScrape(params Meter[] meters)
    {
        RuntimeMetricsGuard.Install();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (!meters.Contains(instrument.Meter)) return;
            var series = new MetricSeries(instrument);
            lock (_gate) _metrics[instrument.Name] = series;
            listener.EnableMeasurementEvents(instrument, series);
        };
        _listener.SetMeasurementEventCallback<long>(static (_, value, labels, series) => ((MetricSeries)series!).Record(value, labels));
        _listener.SetMeasurementEventCallback<int>(static (_, value, labels, series) => ((MetricSeries)series!).Record(value, labels));
        _listener.SetMeasurementEventCallback<double>(static (_, value, labels, series) => ((MetricSeries)series!).Record(value, labels));
        _listener.Start();
    }

    /// <summary>Reports a series of a histogram before its first observation. Recording a zero would count as an observation.</summary>
    public void AddEmpty(Histogram<double> histogram, params ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        // No instrument is published in an application that has turned off .NET metrics.
        lock (_gate) _metrics.GetValueOrDefault(histogram.Name)?.AddEmpty(labels);
    }

    /// <summary>
    /// Returns all series, sorted by name. Scrapes run one at a time, because each clears and then polls the observable instruments.
    /// </summary>
    public string Write()
    {
        lock (_gate)
        {
            foreach (var series in _metrics.Values) series.ResetIfObservable();
            _listener.RecordObservableInstruments();
            var text = new StringBuilder();
            foreach (var series in _metrics.Values) series.Write(text);
            return text.ToString();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();
}
