using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;

namespace Swim.Core.Execution;

/// <summary>The notes of the running attempts that have logged or saved something.</summary>
internal sealed class NoteBook
{
    private readonly SortedDictionary<AttemptId, NoteBuffer> _buffers = [];
    private ulong _opened;

    /// <summary>Where a running attempt's notes go.</summary>
    public NoteBuffer Of(ExecutorCall call, AttemptId attempt)
    {
        if (_buffers.TryGetValue(attempt, out var buffer)) return buffer;
        var source = StableHash.Of(call.Placement.Self.Value, call.Placement.Epoch, ++_opened);
        return _buffers[attempt] = new NoteBuffer(attempt, source, call.Now);
    }

    /// <summary>The attempt has ended: gives its notes, if it has any.</summary>
    public NoteBuffer? Take(AttemptId attempt) => _buffers.Remove(attempt, out var buffer) ? buffer : null;

    public void OnAck(AttemptNotesAck ack) => _buffers.GetValueOrDefault(ack.Attempt)?.OnAck(ack);

    public void Tend(ExecutorCall call)
    {
        foreach (var buffer in _buffers.Values) buffer.Tend(call);
    }
}
