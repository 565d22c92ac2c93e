using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using Swim.Core.Primitives;

namespace Swim.Node.Observability;

/// <summary>
/// Aggregates the measurements of one instrument into Prometheus time series, one for each combination of label values. An instrument can
/// have at most two labels. This class is thread-safe.
/// </summary>
internal sealed class MetricSeries(Instrument instrument)
{
    /// <summary>
    /// The maximum number of series. Further series are dropped, so that a label with unbounded values can't exhaust the memory.
    /// </summary>
    public const int SeriesMax = 256;

    private const int LabelsMax = 2;
    private static readonly double[] Bounds = Durations.Bounds;
    private readonly bool _isHistogram = instrument.GetType().GetGenericTypeDefinition() == typeof(Histogram<>);
    private readonly bool _isSum = instrument.GetType().GetGenericTypeDefinition() == typeof(Counter<>);
    private readonly Lock _gate = new();

    // Both dictionaries hold the same arrays. This one is keyed by the label values, so that the labels are formatted only once. An
    // instrument always passes its labels in the same order.
    private readonly Dictionary<(string First, string Second), double[]> _cells = [];
    private readonly SortedDictionary<string, double[]> _texts = new(StringComparer.Ordinal);

    /// <summary>Records one measurement.</summary>
    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        lock (_gate)
        {
            if (GetOrAdd(labels) is not { } cells) return;
            if (_isHistogram) Observe(cells, value);
            else cells[0] = _isSum ? cells[0] + value : value;
        }
    }

    /// <summary>Adds the series with these labels, unless it exists, without recording a measurement.</summary>
    public void AddEmpty(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        lock (_gate) GetOrAdd(labels);
    }

    /// <summary>Clears the values of an observable instrument, so that a series that it no longer reports disappears.</summary>
    public void Refresh()
    {
        if (!instrument.IsObservable) return;
        lock (_gate)
        {
            _cells.Clear();
            _texts.Clear();
        }
    }

    /// <summary>Writes all series in the Prometheus text format, sorted by their labels.</summary>
    public void Write(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"# HELP {instrument.Name} {instrument.Description}\n# TYPE {instrument.Name} {Kind}\n");
        lock (_gate)
        {
            foreach (var (labels, cells) in _texts)
            {
                if (_isHistogram) WriteHistogram(text, labels, cells);
                else Line(text, instrument.Name, labels, cells[0]);
            }
        }
    }

    private string Kind => _isHistogram ? "histogram"
        : _isSum || instrument.GetType().GetGenericTypeDefinition() == typeof(ObservableCounter<>) ? "counter" : "gauge";

    /// <summary>Returns null if the series is new and the instrument already has <see cref="SeriesMax"/>. Call it under the lock.</summary>
    private double[]? GetOrAdd(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        Invariant.Holds(labels.Length <= LabelsMax, "a metric has two labels at most");
        var key = (ValueOf(labels, 0), ValueOf(labels, 1));
        if (_cells.TryGetValue(key, out var cells)) return cells;
        if (_cells.Count >= SeriesMax) return null;
        // A histogram stores a cumulative count for each bucket boundary, followed by the total count and the sum.
        return _cells[key] = _texts[TextOf(labels)] = new double[_isHistogram ? Bounds.Length + 2 : 1];
    }

    private static string ValueOf(ReadOnlySpan<KeyValuePair<string, object?>> labels, int index) =>
        index < labels.Length ? labels[index].Value?.ToString() ?? "" : "";

    private static string TextOf(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in labels)
        {
            if (text.Length > 0) text.Append(',');
            text.Append(name).Append("=\"").Append(Escape(value?.ToString() ?? "")).Append('"');
        }

        return text.ToString();
    }

    private static string Escape(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);

    private static void Observe(double[] cells, double value)
    {
        for (var i = 0; i < Bounds.Length; i++)
        {
            if (value <= Bounds[i]) cells[i]++;
        }

        cells[^2]++;
        cells[^1] += value;
    }

    private void WriteHistogram(StringBuilder text, string labels, double[] cells)
    {
        var before = labels.Length == 0 ? "" : labels + ",";
        for (var i = 0; i < Bounds.Length; i++) Line(text, instrument.Name + "_bucket", string.Create(CultureInfo.InvariantCulture, $"{before}le=\"{Bounds[i]}\""), cells[i]);
        Line(text, instrument.Name + "_bucket", before + "le=\"+Inf\"", cells[^2]);
        Line(text, instrument.Name + "_sum", labels, cells[^1]);
        Line(text, instrument.Name + "_count", labels, cells[^2]);
    }

    private static void Line(StringBuilder text, string name, string labels, double value)
    {
        text.Append(name);
        if (labels.Length > 0) text.Append('{').Append(labels).Append('}');
        text.Append(' ').Append(value.ToString("R", CultureInfo.InvariantCulture)).Append('\n');
    }
}
