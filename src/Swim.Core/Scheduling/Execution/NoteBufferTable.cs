using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Holds a <c>NoteBuffer</c> for each attempt that is running on this node and has written notes, which are log entries and checkpoints.
/// </summary>
internal sealed class NoteBufferTable
{
    private readonly SortedDictionary<AttemptId, NoteBuffer> _buffers = [];
    private ulong _createdCount;

    /// <summary>Returns the buffer for a running attempt, and creates it on first use.</summary>
    public NoteBuffer GetOrAdd(ExecutorContext context, AttemptId attempt)
    {
        if (_buffers.TryGetValue(attempt, out var buffer)) return buffer;
        var source = StableHash.Of(context.Placement.Self.Value, context.Placement.Epoch, ++_createdCount);
        return _buffers[attempt] = new NoteBuffer(attempt, source, context.Now);
    }

    /// <summary>Removes and returns the buffer of a finished attempt, or returns null if it has none.</summary>
    public NoteBuffer? Take(AttemptId attempt) => _buffers.Remove(attempt, out var buffer) ? buffer : null;

    public void OnAck(AttemptNotesAck ack) => _buffers.GetValueOrDefault(ack.Attempt)?.OnAck(ack);

    public void OnTick(ExecutorContext context)
    {
        foreach (var buffer in _buffers.Values) buffer.OnTick(context);
    }
}
