namespace Swim.Core.Scheduling;

/// <summary>
/// Tracks the average duration of each tool that runs on workers, to find those that are so short that sending them to another node costs
/// more than running them. Work stealing keeps those in the planner's process. On an overloaded node they take longer, and are then spread
/// like any other.
/// </summary>
internal sealed class ToolDurationTracker
{
    private const double ShortMs = 25;
    private const double WeightOfLatest = 0.05;
    private const int ToolsMax = 1_024;

    private readonly Dictionary<string, double> _averageMs = [];

    /// <summary>Returns true if the tool's attempts are short on average. Returns false for a tool that hasn't run yet.</summary>
    public bool IsShort(string tool) => _averageMs.TryGetValue(tool, out var average) && average < ShortMs;

    public void Record(string tool, long durationMs)
    {
        var average = _averageMs.GetValueOrDefault(tool, durationMs);
        if (_averageMs.Count >= ToolsMax) _averageMs.Clear();
        _averageMs[tool] = average + (WeightOfLatest * (durationMs - average));
    }
}
