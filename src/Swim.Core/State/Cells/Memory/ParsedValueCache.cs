using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Caches recently parsed inputs and results, because many tasks may read the same large value. The cache has two generations, and a value
/// that isn't read again is evicted with the older one. Each generation holds half of <paramref name="bytesMax"/>, or a single value that
/// is larger.
/// </summary>
internal sealed class ParsedValueCache(long bytesMax)
{
    private static readonly TimeSpan RotationPeriod = TimeSpan.FromSeconds(10);

    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _recent = [];
    private Dictionary<(WorkflowId, ulong), (DocumentNode Value, long Bytes)> _older = [];
    private long _recentBytes;
    private long _nextRotationTicks;

    /// <summary>
    /// Returns the cached value, or null. Workflows don't share values, because a user could craft two values with the same fingerprint.
    /// </summary>
    public DocumentNode? Find(WorkflowId workflow, Blob blob)
    {
        if (_recent.TryGetValue((workflow, blob.Fingerprint), out var cached)) return cached.Value;
        if (!_older.Remove((workflow, blob.Fingerprint), out cached)) return null;
        Add(workflow, blob, cached.Value, cached.Bytes);
        return cached.Value;
    }

    public void Add(WorkflowId workflow, Blob blob, DocumentNode value, long bytes)
    {
        if (_recent.Count > 0 && _recentBytes + bytes > bytesMax / 2) Rotate();
        _recent[(workflow, blob.Fingerprint)] = (value, bytes);
        _recentBytes += bytes;
    }

    /// <summary>Evicts the older generation at regular intervals.</summary>
    public void OnTick(Now now)
    {
        if (now.Ticks < _nextRotationTicks) return;
        _nextRotationTicks = now.After(RotationPeriod);
        Rotate();
    }

    private void Rotate()
    {
        _older = _recent;
        _recent = [];
        _recentBytes = 0;
    }
}
