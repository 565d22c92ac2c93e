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
    private static readonly double[] Bounds = DurationHistogram.Bounds;
    private readonly bool _isHistogram = instrument.GetType().GetGenericTypeDefinition() == typeof(Histogram<>);
    private readonly bool _isSum = instrument.GetType().GetGenericTypeDefinition() == typeof(Counter<>);
    private readonly Lock _gate = new();

    // Both dictionaries hold the same arrays. This one is keyed by the label values, so that the labels are formatted only once. An
    // instrument always passes its labels in the same order.
    private readonly Dictionary<(string First, string Second), double[]> _valuesByLabels = [];
    private readonly SortedDictionary<string, double[]> _valuesByLabelText = new(StringComparer.Ordinal);

    /// <summary>Records one measurement.</summary>
    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        lock (_gate)
        {
            if (GetOrAdd(labels) is not { } values) return;
            if (_isHistogram) Observe(values, value);
            else values[0] = _isSum ? values[0] + value : value;
        }
    }

    /// <summary>Adds the series with these labels, unless it exists, without recording a measurement.</summary>
    public void AddEmpty(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        lock (_gate) GetOrAdd(labels);
    }

    /// <summary>Clears the values of an observable instrument, so that a series that it no longer reports disappears.</summary>
    public void ResetIfObservable()
    {
        if (!instrument.IsObservable) return;
        lock (_gate)
        {
            _valuesByLabels.Clear();
            _valuesByLabelText.Clear();
        }
    }

    /// <summary>Writes all series in the Prometheus text format, sorted by their labels.</summary>
    public void Write(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"# HELP {instrument.Name} {instrument.Description}\n# TYPE {instrument.Name} {Kind}\n");
        lock (_gate)
        {
            foreach (var (labels, values) in _valuesByLabelText)
            {
                if (_isHistogram) WriteHistogram(text, labels, values);
                else WriteLine(text, instrument.Name, labels, values[0]);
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
        if (_valuesByLabels.TryGetValue(key, out var values)) return values;
        if (_valuesByLabels.Count >= SeriesMax) return null;
        // A histogram stores a cumulative count for each bucket boundary, followed by the total count and the sum.
        return _valuesByLabels[key] = _valuesByLabelText[TextOf(labels)] = new double[_isHistogram ? Bounds.Length + 2 : 1];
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
        value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace(
            "\n", "\\n", StringComparison.Ordinal);

    private static void Observe(double[] values, double value)
    {
        for (var i = 0; i < Bounds.Length; i++)
        {
            if (value <= Bounds[i]) values[i]++;
        }

        values[^2]++;
        values[^1] += value;
    }

    private void WriteHistogram(StringBuilder text, string labels, double[] values)
    {
        var labelPrefix = labels.Length == 0 ? "" : labels + ",";
        for (var i = 0; i < Bounds.Length; i++)
            WriteLine(text, instrument.Name + "_bucket", string.Create(CultureInfo.InvariantCulture, $"{labelPrefix}le=\"{Bounds[i]}\""),
                values[i]);
        WriteLine(text, instrument.Name + "_bucket", labelPrefix + "le=\"+Inf\"", values[^2]);
        WriteLine(text, instrument.Name + "_sum", labels, values[^1]);
        WriteLine(text, instrument.Name + "_count", labels, values[^2]);
    }

    private static void WriteLine(StringBuilder text, string name, string labels, double value)
    {
        text.Append(name);
        if (labels.Length > 0) text.Append('{').Append(labels).Append('}');
        text.Append(' ').Append(value.ToString("R", CultureInfo.InvariantCulture)).Append('\n');
    }
}
