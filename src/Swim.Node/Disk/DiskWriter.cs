using System.Diagnostics;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>Writes records to a <see cref="CellLog"/> on a dedicated thread.</summary>
/// <remarks>
/// Any thread can append, and records are written in the order of their positions. Records that arrive during one sync form the next batch,
/// which is group commit without a timer (DeWitt et al. 1984). Checkpoint pieces are written between batches. They are paced by the growth
/// of the log, because a checkpoint at full speed takes much of the processor for seconds, and on all replicas at the same time.
/// </remarks>
internal sealed class DiskWriter : IDisposable
{
    // A checkpoint is at most about as large as the log that made it due, so it ends within a quarter of the time until the next one.
    private const int CheckpointBytesPerLogByte = 4;

    private readonly object _gate = new();
    private readonly CellLog _log;
    private readonly DiskWriterOptions _options;
    private readonly DiskEvents _events;
    private readonly Thread _thread;

    // These fields are guarded by `_gate`.
    private List<(ReadOnlyMemory<byte> Record, TouchedBuckets Buckets)> _queue = [];
    private long _queuedBytes;
    private long _position;
    private bool _isStopping;
    private Exception? _failure;
    private CheckpointPiece? _queuedPiece;
    private long _pieceQueuedAt;
    private long _bytesSincePieceQueued;

    // Only the writer thread changes these fields, except that any thread can set `_isCheckpointWanted`.
    private List<(ReadOnlyMemory<byte> Record, TouchedBuckets Buckets)> _batch = [];
    private bool _isFull;
    private long _reportedPosition;
    private CheckpointPiece? _currentPiece;
    private bool _isCheckpointInProgress;

    // The number of checkpoints that must end before a requested one has ended. Somebody waits for them, so they aren't paced.
    private int _urgentCheckpoints;

    private volatile bool _isCheckpointWanted;
    private long _logBytes;
    private long _checkpointBytes;

    /// <summary>Initializes a new instance of the <see cref="DiskWriter"/> class, and starts its thread.</summary>
    /// <param name="log">The log. The writer takes exclusive ownership of it.</param>
    /// <param name="options">The writer's options, which must be valid.</param>
    /// <param name="events">The callbacks that report progress and failures.</param>
    public DiskWriter(CellLog log, DiskWriterOptions options, DiskEvents events)
    {
        Invariant.Holds(!options.Validate().Any(), "the options of a writer are validated before it starts");
        (_log, _options, _events, _position, _reportedPosition) = (log, options, events, log.Position, log.DurablePosition);
        (_logBytes, _checkpointBytes) = (log.Bytes, log.CheckpointBytes);
        _thread = new Thread(Run) { IsBackground = true, Name = "swim-disk" };
        _thread.Start();
    }

    /// <summary>Gets the number of bytes in use in the log, as of the latest batch.</summary>
    public long LogBytes => Volatile.Read(ref _logBytes);

    /// <summary>Gets the size of the latest checkpoint, in bytes.</summary>
    public long CheckpointBytes => Volatile.Read(ref _checkpointBytes);

    /// <summary>Gets a value indicating whether the queue is more than half full, in which case the node should reject new work.</summary>
    public bool IsCongested
    {
        get
        {
            lock (_gate) return _queue.Count > _options.QueueRecordsMax / 2 || _queuedBytes > _options.QueueBytesMax / 2;
        }
    }

    /// <summary>Queues a record for writing. This method blocks while the queue is full.</summary>
    /// <param name="record">The record. Don't modify its memory after this call.</param>
    /// <returns>The record's position in the log.</returns>
    /// <exception cref="DiskWriterStoppedException">The writer has failed, or disposal has started.</exception>
    public long Append(ReadOnlyMemory<byte> record) => Append(record, TouchedBuckets.Every);

    /// <summary>Queues a record that affects the specified buckets for writing. This method blocks while the queue is full.</summary>
    /// <param name="record">The record. Don't modify its memory after this call.</param>
    /// <param name="buckets">The buckets (partitions of the node's data) that the record affects.</param>
    /// <returns>The record's position in the log.</returns>
    /// <exception cref="DiskWriterStoppedException">The writer has failed, or disposal has started.</exception>
    public long Append(ReadOnlyMemory<byte> record, TouchedBuckets buckets)
    {
        Invariant.Holds(record.Length <= CellLog.RecordBytesMax, "a record is no longer than the cap");
        lock (_gate)
        {
            while (_failure is null && !_isStopping && !HasCapacity(record.Length)) Monitor.Wait(_gate);
            if (_failure is not null || _isStopping) throw new DiskWriterStoppedException(_failure);
            _queue.Add((record, buckets));
            _queuedBytes += record.Length;
            _bytesSincePieceQueued += record.Length;
            if (_queue.Count == 1) Monitor.PulseAll(_gate);
            return ++_position;
        }
    }

    /// <summary>Queues a checkpoint piece, to be written after all records that have been appended so far.</summary>
    /// <param name="piece">The piece. Only one piece can be queued at a time, and it is discarded if the writer stops first.</param>
    public void Write(CheckpointPiece piece)
    {
        lock (_gate)
        {
            Invariant.Holds(_queuedPiece is null, "one piece of a checkpoint waits at a time");
            (_queuedPiece, _pieceQueuedAt, _bytesSincePieceQueued) = (piece, Stopwatch.GetTimestamp(), 0);
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Requests a checkpoint after the next record, regardless of the log's size.</summary>
    public void ExpediteCheckpoint() => _isCheckpointWanted = true;

    /// <summary>
    /// Makes all queued records durable, stops the thread and closes the log. If the disk is full, queued records are discarded.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.PulseAll(_gate);
        }
        if (Thread.CurrentThread != _thread) _thread.Join();
        _log.Dispose();
    }

    private bool HasCapacity(int bytes) =>
        _queue.Count == 0 || (_queue.Count < _options.QueueRecordsMax && _queuedBytes + bytes <= _options.QueueBytesMax);

    private void Run()
    {
        try
        {
            while (TakeBatch() && Persist()) WritePiece();
            _log.RecordEnd();
        }
#pragma warning disable CA1031 // Whatever ends this thread must end the process: the host would wait for OnPersisted for ever.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            lock (_gate)
            {
                _failure = failure;
                Monitor.PulseAll(_gate);
            }
            _events.OnFatal(failure);
        }
    }

    // Waits for records or a checkpoint piece, and takes everything that is due. Returns false if the writer is stopping and nothing is
    // left.
    private bool TakeBatch()
    {
        lock (_gate)
        {
            while (_queue.Count == 0 && !_isStopping && MsUntilPieceIsDue() is not 0 and var delayMs) Monitor.Wait(_gate, delayMs);
            _batch.Clear();
            (_batch, _queue) = (_queue, _batch);
            _queuedBytes = 0;
            // A checkpoint piece is discarded during shutdown, because writing it would only delay the shutdown.
            if (_isStopping) _queuedPiece = null;
            else if (MsUntilPieceIsDue() == 0) (_currentPiece, _queuedPiece) = (_queuedPiece, null);
            Monitor.PulseAll(_gate);
            return _batch.Count > 0 || _currentPiece is not null;
        }
    }

    private int MsUntilPieceIsDue()
    {
        if (_queuedPiece is not { PacedBytes: var bytes }) return Timeout.Infinite;
        if (_urgentCheckpoints > 0 || _bytesSincePieceQueued * CheckpointBytesPerLogByte >= bytes) return 0;
        var delay = TimeSpan.FromSeconds((double)bytes / _options.CheckpointBytesPerSecond) - Stopwatch.GetElapsedTime(_pieceQueuedAt);
        return (int)Math.Max(0, delay.TotalMilliseconds);
    }

    // Writes and syncs the batch. Returns false if the writer was stopped while the disk was full. Nothing more may be written then,
    // because later records would take the positions of the missing ones.
    private bool Persist()
    {
        if (_batch.Count == 0) return true;
        var next = 0;
        var started = Stopwatch.GetTimestamp();
        var isDone = RetryWhileDiskFull(() =>
        {
            for (; next < _batch.Count; next++) _log.Append(_batch[next].Record.Span, _batch[next].Buckets);
            _log.Flush();
        });
        Volatile.Write(ref _logBytes, _log.Bytes);
        if (!isDone) return false;
        ReportDurablePosition();
        _events.OnFlushed?.Invoke(_batch.Count, _batch.Sum(static item => (long)item.Record.Length), Stopwatch.GetElapsedTime(started));
        _log.Prepare();
        RequestCheckpointIfDue();
        return true;
    }

    private void RequestCheckpointIfDue()
    {
        if (_isCheckpointWanted)
        {
            _isCheckpointWanted = false;
            _urgentCheckpoints = _isCheckpointInProgress ? 2 : 1;
            _log.ExpediteCheckpoint();
        }

        if (_isCheckpointInProgress || _events.OnCheckpointDue is null || !_log.IsCheckpointDue) return;
        _isCheckpointInProgress = true;
        _events.OnCheckpointDue();
    }

    // Any records that the piece reflects were taken in the same batch or an earlier one, so they are already durable.
    private void WritePiece()
    {
        if (_currentPiece is null) return;
        var step = _log.Write(_currentPiece);
        _currentPiece = null;
        if (step != CheckpointStep.Written) (_isCheckpointInProgress, _urgentCheckpoints) = (false, Math.Max(0, _urgentCheckpoints - 1));
        Volatile.Write(ref _logBytes, _log.Bytes);
        Volatile.Write(ref _checkpointBytes, _log.CheckpointBytes);
        _events.OnPieceWritten?.Invoke(step);
    }

    private bool RetryWhileDiskFull(Action write)
    {
        while (true)
        {
            try
            {
                write();
                SetFull(false);
                return true;
            }
            catch (DiskFullException)
            {
                // Earlier records may already be durable, and can be reported while the writer waits for space.
                ReportDurablePosition();
                SetFull(true);
                if (!WaitToRetry()) return false;
            }
        }
    }

    private void ReportDurablePosition()
    {
        if (_log.DurablePosition == _reportedPosition) return;
        _reportedPosition = _log.DurablePosition;
        _events.OnPersisted(_reportedPosition);
    }

    private void SetFull(bool isFull)
    {
        if (_isFull == isFull) return;
        _isFull = isFull;
        _events.OnFullChanged(isFull);
    }

    // Waits for the retry interval. Returns false if the writer should stop instead.
    private bool WaitToRetry()
    {
        lock (_gate)
        {
            if (!_isStopping) Monitor.Wait(_gate, _options.FullRetryInterval);
            return !_isStopping;
        }
    }
}

/// <summary>The exception that is thrown when a record is appended to a <see cref="DiskWriter"/> that has stopped.</summary>
/// <param name="failure">The error that stopped the writer, or <see langword="null"/> if the writer was disposed.</param>
internal sealed class DiskWriterStoppedException(Exception? failure) : InvalidOperationException("The disk writer has stopped.", failure);
