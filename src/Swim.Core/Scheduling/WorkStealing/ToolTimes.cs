namespace Swim.Core.Planning.Credits;

/// <summary>
/// Which handlers end so soon that sending them to another node costs more than running them. A node with too much to do takes longer
/// for each, and then they are spread like any other.
/// </summary>
internal sealed class ToolTimes
{
    private const double BriefMs = 25;
    private const double WeightOfLatest = 0.05;
    private const int ToolsMax = 1_024;

    private readonly Dictionary<string, double> _averageMs = [];

    /// <summary>False for a tool that has not run yet.</summary>
    public bool IsBrief(string tool) => _averageMs.TryGetValue(tool, out var average) && average < BriefMs;

    public void Note(string tool, long tookMs)
    {
        var average = _averageMs.GetValueOrDefault(tool, tookMs);
        if (_averageMs.Count >= ToolsMax) _averageMs.Clear();
        _averageMs[tool] = average + (WeightOfLatest * (tookMs - average));
    }
}
