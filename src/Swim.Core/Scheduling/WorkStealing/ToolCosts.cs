using Swim.Core.Planning.Health;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// Estimates what each tool costs on one node or worker group, for the placement strategy <c>learned</c>. The cost is the average duration
/// of a success, divided by the success rate. Both are moving averages.
/// </summary>
internal sealed class ToolCosts
{
    private const int ToolsMax = 256;
    private const double Weight = 0.1, RateMin = 0.01;

    private readonly Dictionary<string, (double Ms, double Rate, int Ends)> _tools = [];

    /// <summary>Returns the expected milliseconds per success, or null if no attempt has finished.</summary>
    public double? Of(string tool) => !_tools.TryGetValue(tool, out var known) ? null
        : known.Ms == 0 ? double.MaxValue
        : known.Ms / Math.Max(RateMin, known.Rate);

    /// <summary>Marks the estimate as outdated, so that the next outcome replaces it completely.</summary>
    public void Doubt(string tool)
    {
        if (_tools.TryGetValue(tool, out var known)) _tools[tool] = known with { Ends = 0 };
    }

    public void Learn(string tool, AttemptHealth health, TimeSpan took)
    {
        if (health == AttemptHealth.Unknown) return;
        if (!_tools.TryGetValue(tool, out var known) && _tools.Count >= ToolsMax) _tools.Clear();
        // The first few outcomes have equal weight, so that the very first doesn't dominate.
        var (weight, ms) = (Math.Max(Weight, 1.0 / (known.Ends + 1)), Math.Max(1, took.TotalMilliseconds));
        var isGood = health == AttemptHealth.Good;
        var mean = !isGood ? known.Ms : known.Ms == 0 ? ms : known.Ms + (weight * (ms - known.Ms));
        _tools[tool] = (mean, known.Rate + (weight * ((isGood ? 1 : 0) - known.Rate)), Math.Min(known.Ends + 1, 100));
    }
}
