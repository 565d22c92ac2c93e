namespace Swim.Core.State;

/// <summary>
/// Recovers a write-ahead log when it is opened. It passes the newest checkpoint and then every later record to the receiver in order,
/// removes any torn tail (the incomplete write that a crash interrupted), and returns the segment (log file) that takes the next record.
/// Recovery is idempotent, even if it crashes partway. A damaged segment is never written again, so the log continues in a new one.
/// </summary>
internal sealed class LogRecovery(IDisk disk, CellLogOptions options, LogReceiver receiver, CheckpointStore checkpoints)
{
    private readonly List<LogDamage> _damage = [];
    private readonly LogEnd? _logEnd = LogEnd.TryRead(disk, options.Owner);
    private long _damageCount;
    private long _position;
    private long _replayedCount;
    private long _droppedBytes;
    private string? _tornFile;
    private long _tornOffset;

    /// <summary>
    /// The segments before the one that takes the next record, in order, each with its first position and the bytes that it uses.
    /// </summary>
    public List<(long First, long Bytes)> ClosedSegments { get; } = [];

    /// <summary>The format version of the newest segment whose header is intact.</summary>
    public uint Version { get; private set; } = SegmentHeader.FirstVersion;

    /// <summary>Runs the recovery. When it returns, the log is durable up to its last record.</summary>
    public Segment Run(out RecoveryReport report)
    {
        var firstPositions = Segment.ListFirstPositions(disk);
        ReadVersion(firstPositions);
        checkpoints.Recover(receiver, OnDamage);
        Segment.DeleteUnfinished(disk);

        // The checkpoint replaces every segment whose successor starts no later than the first record to replay.
        var replaced = firstPositions.Zip(firstPositions.Skip(1)).TakeWhile(pair => pair.Second <= checkpoints.Base + 1)
            .Select(static pair => pair.First).ToList();
        firstPositions.RemoveRange(0, replaced.Count);
        CheckForMissingFiles(firstPositions);
        var last = RecoverSegments(firstPositions);
        // A crash has left these files behind. Only now is it certain that they aren't needed.
        foreach (var first in replaced) disk.Delete(Segment.NameOf(first));
        checkpoints.DeleteLeftovers();
        // The recovered records may be only in the operating system's cache, if the previous process died before it synced them.
        last.File.SyncData();
        disk.SyncDirectory();
        report = new RecoveryReport(ClosedSegments.Count + 1, _position, _droppedBytes, _tornFile, _tornOffset,
            ClosedSegments.Sum(static file => file.Bytes) + last.EndOffset)
        {
            CheckpointPosition = checkpoints.Base,
            CheckpointBytes = checkpoints.Bytes,
            Replayed = _replayedCount,
            DamagedBuckets = checkpoints.DamagedBuckets,
            Damage = _damageCount == 0 ? Array.Empty<LogDamage>() : _damage,
        };
        return last;
    }

    // Versions never decrease, so the newest readable header decides. It is read first, so that nothing of a newer release's log is
    // interpreted or changed.
    private void ReadVersion(List<long> firstPositions)
    {
        foreach (var first in Enumerable.Reverse(firstPositions))
        {
            using var file = disk.Open(Segment.NameOf(first));
            if (SegmentHeader.TryRead(file, options.Level) is not { } header) continue;
            Version = header.Version;
            return;
        }
    }

    // Reports log files that should exist but are missing entirely.
    private void CheckForMissingFiles(List<long> firstPositions)
    {
        var start = checkpoints.Base + 1;
        _position = firstPositions.Count > 0 ? firstPositions[0] - 1 : Math.Max(checkpoints.Base, checkpoints.Through);
        if (firstPositions.Count == 0 && _logEnd?.IsMissingAfter(0) == true)
        {
            // The number of lost records is unknown. Skipping one more than is known keeps the gap visible to later startups.
            _position = Math.Max(_position, _logEnd.DurablePosition) + 1;
            OnDamage(new LogDamage(Segment.NameOf(_logEnd.FirstPosition), 0, 0, start, _position, null), "the log is missing");
        }
        else if (firstPositions.Count == 0 && checkpoints.Base > 0)
        {
            OnDamage(new LogDamage(Segment.NameOf(start), 0, 0, start, _position, null), "the log after the checkpoint is missing");
        }

        if (firstPositions.Count > 0 && firstPositions[0] > start)
            OnDamage(new LogDamage(Segment.NameOf(firstPositions[0]), 0, 0, start, firstPositions[0] - 1, null),
                $"record {start} is missing before this file");
    }

    private Segment RecoverSegments(List<long> firstPositions)
    {
        for (var i = 0; i < firstPositions.Count - 1; i++)
        {
            using var segment = RecoverSegment(firstPositions[i], firstPositions[i + 1], out _);
            ClosedSegments.Add((segment.FirstPosition, segment.EndOffset));
        }

        if (firstPositions.Count == 0) return CreateSegment();
        var last = RecoverSegment(firstPositions[^1], null, out var isDamaged);
        if (!isDamaged) return last;
        last.Dispose();
        // A damaged segment without any record is replaced by a new one with the same name. Its copy has already been saved.
        if (last.FirstPosition <= _position) ClosedSegments.Add((last.FirstPosition, last.EndOffset));
        return CreateSegment();
    }

    private Segment CreateSegment() =>
        Segment.Create(disk, new SegmentHeader(options.Owner, _position + 1, Version), options.SegmentBytesAfter(0));

    private Segment RecoverSegment(long first, long? firstOfNext, out bool isDamaged)
    {
        var file = disk.Open(Segment.NameOf(first));
        try
        {
            var header = new SegmentHeader(options.Owner, first);
            var damageCountBefore = _damageCount;

            // A header holds no data, so the damage has an empty range of records and an empty list of buckets.
            if (header.ReadVersion(file, options.Level) is null)
                OnDamage(new LogDamage(file.Name, 0, SegmentHeader.Size, first, first - 1, []), "the header has a bad checksum");
            var reader = new SegmentReader(file, header.Seed);
            var scanner = new SegmentScanner(reader, first, firstOfNext, checkpoints.Through)
            {
                OnRecord = OnRecord,
                OnDamage = OnDamage,
                KnownEnd = _logEnd,
            };
            scanner.Run();
            _position = scanner.Position;
            isDamaged = _damageCount > damageCountBefore;
            if (isDamaged) DamagedFileCopy.Copy(disk, file.Name);
            if (firstOfNext is null) RemoveTornTail(file, scanner, isDamaged);
            return new Segment(file, first, header.Seed, scanner.EndOffset);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private void OnRecord(long position, ReadOnlyMemory<byte> record)
    {
        if (position <= checkpoints.Base) return;
        _replayedCount++;
        receiver.OnRecord(position, record);
    }

    private void OnDamage(LogDamage damage) => OnDamage(damage, damage.LostEndReason ?? $"record {damage.First} is damaged");

    private void OnDamage(LogDamage damage, string description)
    {
        if (!options.AcceptsDamage) throw new CorruptLogException(damage.File, damage.Offset, description) { CanGoOn = true };
        if (++_damageCount <= RecoveryReport.DamageMax) _damage.Add(damage);
        // Losing records that the checkpoint already contains affects no bucket.
        if (damage.Records > 0 && damage.Last <= checkpoints.Base) return;
        if (damage.Buckets is null) receiver.OnAllDamaged();
        foreach (var bucket in damage.Buckets ?? []) receiver.OnDamagedBucket(bucket);
    }

    private void RemoveTornTail(IDiskFile file, SegmentScanner scanner, bool isDamaged)
    {
        var tornBytes = scanner.TornBytes;
        if (tornBytes == 0) return;
        (_droppedBytes, _tornFile, _tornOffset) = (tornBytes, file.Name, scanner.EndOffset);
        // A damaged segment is never written again, and later readers stop where the next segment begins.
        if (isDamaged) return;
        // The tail must be overwritten, not just skipped. Otherwise, an intact record in it could end up after a later record and be
        // mistaken for a real one.
        var zeros = new byte[Math.Min(tornBytes, 1 << 20)];
        for (var offset = scanner.EndOffset; offset < scanner.EndOffset + tornBytes; offset += zeros.Length)
            file.Write(offset, zeros.AsSpan(0, (int)Math.Min(zeros.Length, scanner.EndOffset + tornBytes - offset)));
    }
}
