using System.Diagnostics.Metrics;

namespace Swim.Node.Observability;

/// <summary>
/// Creates the histograms that measure durations in seconds, so that they have the same buckets in <c>/metrics</c> and in OpenTelemetry.
/// </summary>
internal static class DurationHistogram
{
    /// <summary>
    /// The bucket boundaries. Users' queries refer to them, so none may be removed. That includes OpenTelemetry's defaults, from 0 to
    /// 10,000.
    /// </summary>
    public static readonly double[] Bounds =
    [
        0, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 25, 30, 50, 60, 75, 100, 250, 500, 750,
        1_000, 2_500, 3_600, 5_000, 7_500, 10_000, 21_600, 43_200, 86_400, 259_200, 604_800,
    ];

    private static readonly InstrumentAdvice<double> Advice = new() { HistogramBucketBoundaries = Bounds };

    /// <summary>
    /// Creates a histogram. Don't add a <paramref name="unit"/> to a metric that was released without one, because exporters may append the
    /// unit to its name.
    /// </summary>
    public static Histogram<double> Create(Meter meter, string name, string description, string? unit = null) =>
        meter.CreateHistogram(name, unit, description, advice: Advice);
}
