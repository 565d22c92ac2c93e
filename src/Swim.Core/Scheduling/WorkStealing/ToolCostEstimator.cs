namespace Swim.Core.Scheduling;

/// <summary>
/// Estimates what each tool costs on one node or worker group, for the placement strategy <c>learned</c>. The cost is the average duration
/// of a success, divided by the success rate. Both are moving averages.
/// </summary>
internal sealed class ToolCostEstimator
{
    private const int ToolsMax = 256;
    private const double WeightOfLatest = 0.1, RateMin = 0.01;

    // For each tool: the average duration of a success (0 if there was none), the success rate, and the number of outcomes, up to 100.
    private readonly Dictionary<string, (double Ms, double Rate, int Ends)> _statsByTool = [];

    /// <summary>
    /// Returns the expected milliseconds per success. Returns null if no attempt has finished, and the maximum value if none has succeeded.
    /// </summary>
    public double? CostOf(string tool) => !_statsByTool.TryGetValue(tool, out var stats) ? null
        : stats.Ms == 0 ? double.MaxValue
        : stats.Ms / Math.Max(RateMin, stats.Rate);

    /// <summary>Marks the estimate as outdated, so that the next outcome replaces it completely.</summary>
    public void ResetOnNextOutcome(string tool)
    {
        if (_statsByTool.TryGetValue(tool, out var stats)) _statsByTool[tool] = stats with { Ends = 0 };
    }

    public void Learn(string tool, AttemptHealth health, TimeSpan duration)
    {
        if (health == AttemptHealth.Unknown) return;
        if (!_statsByTool.TryGetValue(tool, out var stats) && _statsByTool.Count >= ToolsMax) _statsByTool.Clear();
        // The first few outcomes have equal weight, so that the very first doesn't dominate.
        var (weight, ms) = (Math.Max(WeightOfLatest, 1.0 / (stats.Ends + 1)), Math.Max(1, duration.TotalMilliseconds));
        var isGood = health == AttemptHealth.Good;
        var mean = !isGood ? stats.Ms : stats.Ms == 0 ? ms : stats.Ms + (weight * (ms - stats.Ms));
        _statsByTool[tool] = (mean, stats.Rate + (weight * ((isGood ? 1 : 0) - stats.Rate)), Math.Min(stats.Ends + 1, 100));
    }
}
