namespace Swim.Core.Storage;

/// <summary>
/// Recovers a write-ahead log when it is opened. It passes the newest checkpoint and then every later record to the receiver in order,
/// removes any torn tail (the incomplete write that a crash interrupted), and returns the segment (log file) that takes the next record.
/// Recovery is idempotent, even if it crashes partway. A damaged segment is never written again, so the log continues in a new one.
/// </summary>
internal sealed class LogRecovery(IDisk disk, CellLogOptions options, LogReceiver receiver, CheckpointStore checkpoints)
{
    private readonly List<LogDamage> _damage = [];
    private readonly LogEnd? _known = LogEnd.TryRead(disk, options.Owner);
    private long _damages;
    private long _position;
    private long _records;
    private long _droppedBytes;
    private string? _tornFile;
    private long _tornOffset;

    /// <summary>
    /// The segments before the one that takes the next record, in order, each with its first position and the bytes that it uses.
    /// </summary>
    public List<(long First, long Bytes)> Closed { get; } = [];

    /// <summary>Runs the recovery. When it returns, the log is durable up to its last record.</summary>
    public Segment Run(out RecoveryReport report)
    {
        checkpoints.Recover(receiver, OnDamage);
        Segment.DeleteUnfinished(disk);
        var firsts = Segment.ListFirstPositions(disk);
        var replaced = firsts.Zip(firsts.Skip(1)).TakeWhile(pair => pair.Second <= checkpoints.Base + 1).Select(static pair => pair.First).ToList();
        firsts.RemoveRange(0, replaced.Count);
        LookAtStart(firsts);
        var last = RecoverSegments(firsts);
        // A crash has left these files behind. Only now is it certain that they aren't needed.
        foreach (var first in replaced) disk.Delete(Segment.NameOf(first));
        checkpoints.DeleteLeftovers();
        // The recovered records may be only in the operating system's cache, if the previous process died before it synced them.
        last.File.SyncData();
        disk.SyncDirectory();
        report = new RecoveryReport(Closed.Count + 1, _position, _droppedBytes, _tornFile, _tornOffset, Closed.Sum(static file => file.Bytes) + last.End)
        {
            CheckpointPosition = checkpoints.Base,
            CheckpointBytes = checkpoints.Bytes,
            Replayed = _records,
            DamagedBuckets = checkpoints.DamagedBuckets,
            Damage = _damages == 0 ? Array.Empty<LogDamage>() : _damage,
        };
        return last;
    }

    // Reports log files that should exist but are missing entirely.
    private void LookAtStart(List<long> firsts)
    {
        var start = checkpoints.Base + 1;
        _position = firsts.Count > 0 ? firsts[0] - 1 : Math.Max(checkpoints.Base, checkpoints.Through);
        if (firsts.Count == 0 && _known?.IsMissingAfter(0) == true)
        {
            _position = Math.Max(_position, _known.Through) + 1;
            OnDamage(new LogDamage(Segment.NameOf(_known.First), 0, 0, start, _position, null), "the log is missing");
        }
        else if (firsts.Count == 0 && checkpoints.Base > 0)
        {
            OnDamage(new LogDamage(Segment.NameOf(start), 0, 0, start, _position, null), "the log after the checkpoint is missing");
        }

        if (firsts.Count > 0 && firsts[0] > start) OnDamage(new LogDamage(Segment.NameOf(firsts[0]), 0, 0, start, firsts[0] - 1, null), $"record {start} is missing before this file");
    }

    private Segment RecoverSegments(List<long> firsts)
    {
        for (var i = 0; i < firsts.Count - 1; i++)
        {
            using var segment = RecoverSegment(firsts[i], firsts[i + 1], out _);
            Closed.Add((segment.First, segment.End));
        }

        if (firsts.Count == 0) return Begin();
        var last = RecoverSegment(firsts[^1], null, out var isDamaged);
        if (!isDamaged) return last;
        last.Dispose();
        // A damaged segment without any record is replaced by a new one with the same name. Its copy has already been saved.
        if (last.First <= _position) Closed.Add((last.First, last.End));
        return Begin();
    }

    private Segment Begin() => Segment.Create(disk, new SegmentHeader(options.Owner, _position + 1), options.SegmentBytesAfter(0));

    private Segment RecoverSegment(long first, long? firstOfNext, out bool isDamaged)
    {
        var file = disk.Open(Segment.NameOf(first));
        try
        {
            var header = new SegmentHeader(options.Owner, first);
            var before = _damages;
            if (!header.IsAtStartOf(file)) OnDamage(new LogDamage(file.Name, 0, SegmentHeader.Size, first, first - 1, []), "the header has a bad checksum");
            var reader = new SegmentReader(file, header.Seed);
            var walk = new SegmentWalk(reader, first, firstOfNext, checkpoints.Through) { OnRecord = Take, OnDamage = OnDamage, Known = _known };
            walk.Run();
            _position = walk.Position;
            isDamaged = _damages > before;
            if (isDamaged) DamagedFileCopy.Copy(disk, file.Name);
            if (firstOfNext is null) CutTornTail(file, walk, isDamaged);
            return new Segment(file, first, header.Seed, walk.End);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private void Take(long position, ReadOnlyMemory<byte> record)
    {
        if (position <= checkpoints.Base) return;
        _records++;
        receiver.OnRecord(position, record);
    }

    private void OnDamage(LogDamage damage) => OnDamage(damage, damage.LostEnd ?? $"record {damage.First} is damaged");

    private void OnDamage(LogDamage damage, string what)
    {
        if (!options.AcceptsDamage) throw new CorruptLogException(damage.File, damage.Offset, what) { CanGoOn = true };
        if (++_damages <= RecoveryReport.DamageMax) _damage.Add(damage);
        // Losing records that the checkpoint already contains affects no bucket.
        if (damage.Records > 0 && damage.Last <= checkpoints.Base) return;
        if (damage.Buckets is null) receiver.OnAllDamaged();
        foreach (var bucket in damage.Buckets ?? []) receiver.OnDamagedBucket(bucket);
    }

    private void CutTornTail(IDiskFile file, SegmentWalk walk, bool isDamaged)
    {
        var torn = walk.TornBytes;
        if (torn == 0) return;
        (_droppedBytes, _tornFile, _tornOffset) = (torn, file.Name, walk.End);
        // A damaged segment is never written again, and later readers stop where the next segment begins.
        if (isDamaged) return;
        // The tail must be overwritten, not just skipped. Otherwise, an intact record in it could end up after a later record and be
        // mistaken for a real one.
        var zeros = new byte[Math.Min(torn, 1 << 20)];
        for (var at = walk.End; at < walk.End + torn; at += zeros.Length)
            file.Write(at, zeros.AsSpan(0, (int)Math.Min(zeros.Length, walk.End + torn - at)));
    }
}
