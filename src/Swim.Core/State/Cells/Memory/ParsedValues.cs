using Swim.Core.Primitives;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Cells;

/// <summary>
/// Inputs and results that were parsed lately: many tasks may read the same large one. There are two generations, and what is not read
/// again goes with the older one. Each holds half of <paramref name="bytesMax"/>, or one value that is larger.
/// </summary>
internal sealed class ParsedValues(long bytesMax)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _recent = [];
    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _older = [];
    private long _recentBytes;
    private long _turnTicks;

    /// <summary>Null where it is not kept. Workflows share nothing, since anybody can make two values with one fingerprint.</summary>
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

    /// <summary>Time has passed.</summary>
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
