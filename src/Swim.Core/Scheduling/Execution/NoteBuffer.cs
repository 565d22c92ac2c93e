using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Buffers one attempt's notes (its log entries and latest checkpoint) on the node that runs it, and resends them to the planner until an
/// owner has stored them. If the log grows too long, its oldest entries are dropped. <c>source</c> identifies this buffer, because the
/// numbering starts over if the attempt moves to another node.
/// </summary>
internal sealed class NoteBuffer(AttemptId attempt, ulong source, Now created)
{
    private static readonly TimeSpan LogPeriod = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CheckpointPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ResendAfter = TimeSpan.FromSeconds(2);

    private readonly Queue<LogEntry> _entries = new();

    // The sequence number of the first entry in `_entries`.
    private long _firstNumber;
    private int _bytes;

    // True if the workflow has space left only for the logs of failed attempts. The entries are then kept until the attempt finishes.
    private bool _isLogFull;
    private ReadOnlyMemory<byte> _checkpoint;

    // The version of `_checkpoint`, or 0 if there is none, and the latest version that an owner has stored.
    private long _checkpointVersion;
    private long _storedCheckpointVersion;
    private long _nextCheckpointTicks;
    private long _sentTicks;

    // The first send is delayed, so that a short attempt needs no message or write apart from its outcome.
    private long _nextSendTicks = created.After(LogPeriod / 2);

    /// <summary>True once notes have been sent while the attempt was running.</summary>
    public bool WasSent { get; private set; }

    /// <summary>The notes that aren't known to be stored, or null if there are none.</summary>
    public AttemptNotes? Unacknowledged => CreateMessage(withLog: true, withCheckpoint: true);

    public void Log(Now now, string level, string text)
    {
        var entry =
            new LogEntry(now.WallMs, CellPayloads.Clip(level, LogEntry.LevelBytesMax), CellPayloads.Clip(text, LogEntry.TextBytesMax));
        _entries.Enqueue(entry);
        _bytes += entry.Bytes;
        while (_bytes - _entries.Peek().Bytes >= LogEntry.OfAttemptBytes) DropFirst();
    }

    public void Checkpoint(ReadOnlyMemory<byte> json) => (_checkpoint, _checkpointVersion) = (json, _checkpointVersion + 1);

    /// <summary>Sends the buffered notes if a send is due.</summary>
    public void OnTick(ExecutorContext context)
    {
        if (context.Now.Ticks < _nextSendTicks || CreateMessage(!_isLogFull, context.Now.Ticks >= _nextCheckpointTicks) is not { } notes)
            return;
        (_sentTicks, _nextSendTicks, WasSent) = (context.Now.Ticks, context.Now.After(ResendAfter), true);
        context.Send(context.PlannerOf(attempt), notes);
    }

    public void OnAck(AttemptNotesAck ack)
    {
        if (ack.Source != source) return;
        while (_firstNumber < ack.Next && _entries.Count > 0) DropFirst();
        if (ack.Version > _storedCheckpointVersion)
            (_storedCheckpointVersion, _nextCheckpointTicks) = (ack.Version, _sentTicks + CheckpointPeriod.Ticks);
        (_isLogFull, _nextSendTicks) = (ack.IsLogFull, _sentTicks + LogPeriod.Ticks);
    }

    private AttemptNotes? CreateMessage(bool withLog, bool withCheckpoint)
    {
        var version = withCheckpoint && _checkpointVersion > _storedCheckpointVersion ? _checkpointVersion : 0;
        if (version == 0 && (!withLog || _entries.Count == 0)) return null;
        return new AttemptNotes(attempt, source, _firstNumber, withLog ? [.. _entries] : [], version, version == 0 ? default : _checkpoint);
    }

    private void DropFirst()
    {
        _bytes -= _entries.Dequeue().Bytes;
        _firstNumber++;
    }
}
