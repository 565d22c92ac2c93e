using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Remembers which worker made the last decision of each recent workflow method run. A workflow method is a workflow written as code, and a
/// decision runs that code to get its next steps. The same worker may still have the run in memory, so sending it the next decision saves a
/// replay. When the cache is full, it drops the older half.
/// </summary>
internal sealed class DecisionAffinityCache
{
    private const int GenerationSizeMax = 16_384;

    private Dictionary<WorkflowId, string> _newer = [];
    private Dictionary<WorkflowId, string> _older = [];

    public string? Find(WorkflowId run) => _newer.GetValueOrDefault(run) ?? _older.GetValueOrDefault(run);

    public void Record(WorkflowId run, string worker)
    {
        _newer[run] = worker;
        if (_newer.Count < GenerationSizeMax) return;
        _older = _newer;
        _newer = [];
    }
}
