using Swim.Core.Primitives;

namespace Swim.Core.Execution.Workers;

/// <summary>Remembers which worker got the last decision of each recent run. When it is full, it forgets the older half.</summary>
internal sealed class LastDeciders
{
    private const int HalfMax = 16_384;

    private Dictionary<WorkflowId, string> _newer = [];
    private Dictionary<WorkflowId, string> _older = [];

    public string? Find(WorkflowId run) => _newer.GetValueOrDefault(run) ?? _older.GetValueOrDefault(run);

    public void Note(WorkflowId run, string worker)
    {
        _newer[run] = worker;
        if (_newer.Count < HalfMax) return;
        _older = _newer;
        _newer = [];
    }
}
