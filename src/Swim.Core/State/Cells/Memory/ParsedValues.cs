using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Cells;

/// <summary>
/// Caches recently parsed inputs and results, because many tasks may read the same large value. The cache has two generations, and a value
/// that isn't read again is evicted with the older one. Each generation holds half of <paramref name="bytesMax"/>, or a single value that
/// is larger.
/// </summary>
internal sealed class ParsedValues(long bytesMax)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _recent = [];
    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _older = [];
    private long _recentBytes;
    private long _turnTicks;

    /// <summary>
    /// Returns the cached value, or null. Workflows don't share values, because a user could craft two values with the same fingerprint.
    /// </summary>
    public DocumentNode? Find(WorkflowId workflow, Blob blob)
    {
        if (_recent.TryGetValue((workflow, blob.Fingerprint), out var kept)) return kept.Value;
        if (!_older.Remove((workflow, blob.Fingerprint), out kept)) return null;
        Keep(workflow, blob, kept.Value, kept.Bytes);
        return kept.Value;
    }

    public void Keep(WorkflowId workflow, Blob blob, DocumentNode value, long bytes)
    {
        if (_recent.Count > 0 && _recentBytes + bytes > bytesMax / 2) Turn();
        _recent[(workflow, blob.Fingerprint)] = (value, bytes);
        _recentBytes += bytes;
    }

    /// <summary>Evicts the older generation at regular intervals.</summary>
    public void Tend(Now now)
    {
        if (now.Ticks < _turnTicks) return;
        _turnTicks = now.After(Period);
        Turn();
    }

    private void Turn()
    {
        _older = _recent;
        _recent = [];
        _recentBytes = 0;
    }
}
