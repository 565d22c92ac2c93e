using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The node's write-ahead log. It stores records in the order in which they are appended, and they are durable up to
/// <see cref="DurablePosition"/>. A record is atomic: a crash loses at most the records that weren't durable, and never leaves a gap, a
/// partial record, or a record that wasn't appended. The class is synchronous, and isn't thread-safe, except for
/// <see cref="RequireLevel"/>.
/// </summary>
/// <remarks>
/// The log consists of preallocated files called segments. Each has a <see cref="SegmentHeader"/>, then records that are each preceded by a
/// <see cref="RecordHeader"/>, and then zeros. A checkpoint replaces the segments before it, so disk usage is bounded by the size of the
/// state instead of its history.
/// </remarks>
internal sealed class CellLog : IDisposable
{
    /// <summary>The maximum size of a record: 24 MiB, which is enough for the largest submission.</summary>
    public const int RecordBytesMax = 24 << 20;

    // The most that one call of `Prepare` fills with zeros, even if a restart has found the current segment nearly full.
    private const int PrepareBytesMax = 4 * NextSegment.PieceBytes;

    // The size of a segment that starts ahead of time. It is small, because nothing has been preallocated and records wait meanwhile.
    private const int EarlySegmentBytes = 4 * NextSegment.PieceBytes;

    private readonly IDisk _disk;
    private readonly CellLogOptions _options;
    private Segment _segment;

    // The records that have been appended but not yet flushed.
    private byte[] _pending = new byte[4096];
    private int _pendingLength;
    private bool _isBroken;
    private readonly CheckpointStore _checkpoints;

    // The earlier segments, each with the position of its first record and the bytes that it uses.
    private readonly List<(long First, long Bytes)> _closedSegments;
    private NextSegment? _nextSegment;

    // Three byte counts on the same scale, which starts at the log's size at opening and grows with each append: the current count, the
    // count when the current checkpoint began, and the count beyond which the next checkpoint is due.
    private long _appendedBytes, _checkpointStartBytes, _checkpointDueBytes;

    // True if preparing the next segment ran out of disk space. Nothing more is prepared until the log has rolled over.
    private bool _isPreparationAbandoned;

    // The format version of the current segment, and the version that the next record needs.
    private uint _version;
    private volatile uint _requiredVersion;

    private CellLog(IDisk disk, CellLogOptions options, Segment segment, RecoveryReport report, CheckpointStore checkpoints,
        List<(long First, long Bytes)> closedSegments)
    {
        (_disk, _options, _segment, _checkpoints, _closedSegments) = (disk, options, segment, checkpoints, closedSegments);
        Position = DurablePosition = report.LastPosition;
        _appendedBytes = report.Bytes;
        // Damage stays on disk until a new checkpoint replaces it, so that checkpoint is due at once.
        _checkpointDueBytes = report.DamagedBuckets > 0 || report.Damage.Count > 0 ? 0 : CheckpointIntervalBytes;
    }

    /// <summary>The position of the last appended record, or 0 if there is none.</summary>
    public long Position { get; private set; }

    /// <summary>The position up to which every record survives a crash.</summary>
    public long DurablePosition { get; private set; }

    /// <summary>The bytes that the durable part of the log uses in all segments. Unused preallocated space doesn't count.</summary>
    public long Bytes => _closedSegments.Sum(static file => file.Bytes) + _segment.EndOffset;

    /// <summary>The size of the newest checkpoint.</summary>
    public long CheckpointBytes => _checkpoints.Bytes;

    /// <summary>The position up to which the newest checkpoint contains all records, or 0 if there is no checkpoint.</summary>
    public long CheckpointPosition => _checkpoints.Base;

    /// <summary>
    /// True if enough has been appended since the last checkpoint that the caller should start the next one (see <see cref="Write"/>).
    /// </summary>
    public bool IsCheckpointDue => Position > _checkpoints.Base && _appendedBytes > _checkpointDueBytes;

    /// <summary>
    /// Opens the log in <paramref name="disk"/>, or creates one. It passes the newest checkpoint, and then every later record in order, to
    /// <paramref name="receiver"/>. All of them are durable when the method returns.
    /// </summary>
    /// <remarks>
    /// A torn tail, which is the incomplete write that a crash interrupted, is removed and reported. Damage to the last flush before a
    /// crash can't be distinguished from a torn tail.
    /// <para>If a record that was durable can't be read, the method throws <see cref="CorruptLogException"/>. With
    /// <see cref="CellLogOptions.AcceptsDamage"/>, it instead tells the receiver which buckets are affected, keeps a copy of the damaged
    /// file, and continues in a new segment.</para>
    /// <para>It throws <see cref="LogFormatException"/> for files of another format version, and <see cref="DiskException"/> if the disk
    /// fails.</para>
    /// </remarks>
    public static CellLog Open(IDisk disk, CellLogOptions options, LogReceiver receiver, out RecoveryReport report)
    {
        Invariant.Holds(!options.Validate().Any(), "the options of a log are validated before it is opened");
        var checkpoints = new CheckpointStore(disk, options.Owner);
        var recovery = new LogRecovery(disk, options, receiver, checkpoints);
        var segment = recovery.Run(out report);
        try
        {
            var end = new LogEnd(options.Owner, segment.FirstPosition, segment.Length, report.LastPosition);
            if (end != LogEnd.TryRead(disk)) end.Write(disk);
        }
        catch
        {
            segment.Dispose();
            throw;
        }

        return new CellLog(disk, options, segment, report, checkpoints, recovery.ClosedSegments) { _version = recovery.Version };
    }

    /// <summary>Opens a log that has never had a checkpoint, and passes each record to <paramref name="onRecord"/>.</summary>
    public static CellLog Open(IDisk disk, CellLogOptions options, Action<ReadOnlyMemory<byte>> onRecord, out RecoveryReport report) =>
        Open(disk, options, LogReceiver.WithoutCheckpoint(onRecord), out report);

    /// <summary>
    /// Appends a record of at most <see cref="RecordBytesMax"/> bytes, and returns its position, which counts from 1. The record stays in
    /// memory until the next <see cref="Flush"/>. If the segment or the buffer is full, this method flushes the earlier records first.
    /// After a <see cref="DiskFullException"/>, the record hasn't been appended, and the call can be repeated.
    /// </summary>
    public long Append(ReadOnlySpan<byte> record) => Append(record, TouchedBuckets.Every);

    /// <summary>
    /// Appends a record in the same way, and lists the buckets that it changes, so that damage to the record affects only those buckets.
    /// </summary>
    public long Append(ReadOnlySpan<byte> record, TouchedBuckets buckets)
    {
        Invariant.Holds(!_isBroken, "a log is not used after its disk failed");
        Invariant.Holds(record.Length <= RecordBytesMax, "a record is no longer than the cap");
        var size = RecordHeader.TotalSizeOf(record.Length, buckets);
        if (_pendingLength + (long)size > _options.PendingBytesMax) Flush();
        if (!_segment.HasSpaceFor(_pendingLength + (long)size) || _version < _requiredVersion)
            RollOver(Math.Max(NextSegmentBytes, SegmentHeader.Size + size));
        RecordHeader.Write(Reserve(size), _segment.Seed, Position + 1, (uint)(Position - DurablePosition), record, buckets);
        _appendedBytes += size;
        return ++Position;
    }

    /// <summary>
    /// Makes the log unreadable for releases below a language level, before it takes another record. That record starts a segment with the
    /// level's format version. All later segments keep the version, and a checkpoint never deletes the last one.
    /// </summary>
    internal void RequireLevel(int level) => _requiredVersion = SegmentHeader.VersionOf(level);

    /// <summary>
    /// Makes all appended records durable, with one write and one sync. After a <see cref="DiskFullException"/>, the call can be repeated.
    /// After any other failure, the log is unusable and the process must stop.
    /// </summary>
    public void Flush()
    {
        Invariant.Holds(!_isBroken, "a log is not used after its disk failed");
        if (_pendingLength == 0) return;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                DurablePosition < Position && _segment.HasSpaceFor(_pendingLength),
                "a flush writes only new records, and stays within the preallocated segment");
        }

        RunGuarded(() =>
        {
            _segment.File.Write(_segment.EndOffset, _pending.AsSpan(0, _pendingLength));
            _segment.File.SyncData();
        });
        _segment = _segment with { EndOffset = _segment.EndOffset + _pendingLength };
        _pendingLength = 0;
        DurablePosition = Position;
    }

    /// <summary>
    /// Preallocates part of the next segment once the current one is more than half full, in proportion to how full it is. Call this method
    /// between flushes, when no caller is waiting. Without it, a rollover creates the whole file at once. On a full disk it gives up, so
    /// that it never takes space that a record needs.
    /// </summary>
    public void Prepare()
    {
        Invariant.Holds(!_isBroken, "a log is not used after its disk failed");
        var beyondHalf = _segment.EndOffset - (_segment.Length / 2);
        if (beyondHalf <= 0 || _isPreparationAbandoned) return;
        try
        {
            RunGuarded(() =>
            {
                _nextSegment ??= new NextSegment(_disk, NextSegmentBytes);
                var targetBytes = 2 * beyondHalf * Math.Max(NextSegmentBytes, _segment.Length) / _segment.Length;
                _nextSegment.ZeroTo(Math.Min(targetBytes, _nextSegment.ZeroedBytes + PrepareBytesMax));
            });
        }
        catch (DiskFullException)
        {
            _isPreparationAbandoned = true;
            DiscardNextSegment();
        }
    }

    /// <summary>
    /// Writes a piece of a checkpoint, after flushing any records that the piece may reflect. Call this method between flushes. The last
    /// piece commits the checkpoint, and deletes the segments whose records it contains.
    /// </summary>
    /// <remarks>
    /// If the checkpoint doesn't fit on the disk, it is abandoned and the log continues. A <see cref="DiskFullException"/> is thrown only
    /// if the records don't fit. Any other failure is fatal, as it is for <see cref="Flush"/>.
    /// </remarks>
    public CheckpointStep Write(CheckpointPiece piece)
    {
        Invariant.Holds(!_isBroken, "a log is not used after its disk failed");
        if (piece.Through > DurablePosition) Flush();

        // A round is the writing of one checkpoint.
        if (piece.BeginsRound) _checkpointStartBytes = _appendedBytes;
        var step = CheckpointStep.Written;
        try
        {
            if (piece.ClosesSegment && _segment.FirstPosition <= Position)
                RollOver(Math.Min(EarlySegmentBytes, _options.SegmentBytesAfter(0)));
            RunGuarded(() =>
            {
                if (!_checkpoints.Write(piece, DurablePosition)) return;
                step = CheckpointStep.Completed;
                DeleteReplacedSegments();
                _checkpointDueBytes = _checkpointStartBytes + CheckpointIntervalBytes;
            });
        }
        catch (DiskFullException)
        {
            step = CheckpointStep.GivenUp;
            RunGuarded(_checkpoints.DiscardRound);
            // The retry is delayed, because nothing suggests that more space is free.
            _checkpointDueBytes = _appendedBytes + (_options.CheckpointBytes / 8);
        }

        return step;
    }

    /// <summary>Makes a checkpoint due, if a record was appended since the last one.</summary>
    public void ExpediteCheckpoint() => _checkpointDueBytes = -1;

    /// <summary>
    /// Records how far the log is durable. After a graceful shutdown, recovery can then distinguish damage to the last flush from a torn
    /// tail.
    /// </summary>
    internal void RecordEnd() =>
        RunGuarded(() => new LogEnd(_options.Owner, _segment.FirstPosition, _segment.Length, DurablePosition).Write(_disk));

    /// <summary>Closes the files without flushing. No caller has been told that the unflushed records are durable.</summary>
    public void Dispose()
    {
        _segment.Dispose();
        _nextSegment?.Dispose();
        _checkpoints.Dispose();
    }

    private long NextSegmentBytes => _options.SegmentBytesAfter(_segment.Length);

    private long CheckpointIntervalBytes => Math.Max(_options.CheckpointBytes, _checkpoints.Bytes);

    // A segment is deleted once the next segment starts no later than the first record that recovery must replay. The current segment is
    // never deleted.
    private void DeleteReplacedSegments()
    {
        while (_closedSegments.Count > 0
            && (_closedSegments.Count > 1 ? _closedSegments[1].First : _segment.FirstPosition) <= _checkpoints.Base + 1)
        {
            _disk.Delete(Segment.NameOf(_closedSegments[0].First));
            _closedSegments.RemoveAt(0);
        }
    }

    // The old segment is complete and durable before the new one appears, so only the last segment can have a torn tail.
    private void RollOver(long bytes)
    {
        Flush();
        if (Assertions.Enabled) Assertions.Check(DurablePosition == Position, "a segment is durable before the next one is created");
        var header = new SegmentHeader(_options.Owner, Position + 1, Math.Max(_version, _requiredVersion));
        if (bytes != NextSegmentBytes) DiscardNextSegment();
        // An empty segment has the same name as the next one, which replaces it. A file must be closed before it can be replaced.
        var isReplaced = _segment.FirstPosition > Position;
        if (isReplaced) _segment.Dispose();
        try
        {
            RunGuarded(() =>
            {
                var next = _nextSegment is null ? Segment.Create(_disk, header, bytes) : _nextSegment.Complete(header);
                if (!isReplaced) _closedSegments.Add((_segment.FirstPosition, _segment.EndOffset));
                _segment.Dispose();
                (_segment, _version, _nextSegment, _isPreparationAbandoned) = (next, header.Version, null, false);
            });
        }
        catch (DiskFullException)
        {
            DiscardNextSegment();
            if (isReplaced) RunGuarded(() => _segment = _segment with { File = _disk.Open(_segment.File.Name) });
            throw;
        }

        RecordEnd();
    }

    private void DiscardNextSegment()
    {
        RunGuarded(() => _nextSegment?.Discard());
        _nextSegment = null;
    }

    // Runs I/O, and leaves the log marked as broken if it throws anything other than `DiskFullException`.
    private void RunGuarded(Action io)
    {
        try
        {
            _isBroken = true;
            io();
            _isBroken = false;
        }
        catch (DiskFullException)
        {
            _isBroken = false;
            throw;
        }
    }

    private Span<byte> Reserve(int size)
    {
        if (_pending.Length - _pendingLength < size)
            Array.Resize(
                ref _pending, (int)Math.Max(_pendingLength + (long)size, Math.Min(2L * _pending.Length, _options.PendingBytesMax)));
        _pendingLength += size;
        return _pending.AsSpan(_pendingLength - size, size);
    }
}
