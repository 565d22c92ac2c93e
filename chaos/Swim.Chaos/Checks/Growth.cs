using System.Globalization;
using System.Text.Json.Serialization;

namespace Swim.Chaos;

/// <summary>How much of something a node took during a soak. The first quarter is left out: the cluster fills then.</summary>
/// <param name="SecondQuarterMib">The mean of the second quarter of the time.</param>
/// <param name="LastQuarterMib">That of the last.</param>
internal sealed record Growth(double SecondQuarterMib, double LastQuarterMib)
{
    private const double FactorMax = 1.10;

    // A directory of a few MiB grows and shrinks by whole files of the log, each far more than a tenth of it.
    private const double LogFileMib = 1;

    [JsonIgnore]
    public bool IsFlat => LastQuarterMib <= Math.Max(FactorMax * SecondQuarterMib, SecondQuarterMib + LogFileMib);

    /// <summary>By name, from a file with lines <c>NAME KIB</c> in the order of time.</summary>
    public static Dictionary<string, Growth> Read(string samples) => File.ReadLines(samples)
        .Select(static line => line.Split(' '))
        .GroupBy(static words => words[0], static words => double.Parse(words[1], CultureInfo.InvariantCulture) / 1_024)
        .ToDictionary(static series => series.Key, static series => new Growth(MeanOf([.. series], 1), MeanOf([.. series], 3)));

    private static double MeanOf(double[] series, int quarter) =>
        Math.Round(series[(quarter * series.Length / 4)..((quarter + 1) * series.Length / 4)].DefaultIfEmpty().Average(), 1);
}
