namespace Swim.Core.State;

/// <summary>
/// Scans the records of one log file in order during recovery or inspection. It reports intact records, skips and reports damaged ones, and
/// stops at the end of the data or at a torn tail. An instance is used once.
/// </summary>
/// <remarks>
/// An unreadable record counts as damage if it is known to have been durable. Otherwise, it is a torn tail, which is a write that a crash
/// interrupted. After a damaged record with an intact header, the scan continues where the header says. After a damaged header, it
/// continues at the next intact header.
/// </remarks>
/// <param name="reader">The reader of the file.</param>
/// <param name="first">The position of the file's first record.</param>
/// <param name="firstOfNext">The position of the next file's first record, or null if this is the last file.</param>
/// <param name="knownDurablePosition">
/// A position up to which the log is known from other sources, such as the checkpoint, to have been durable.
/// </param>
internal sealed class SegmentScanner(SegmentReader reader, long first, long? firstOfNext, long knownDurablePosition)
{
    // The position up to which records were durable. It is computed when the first unreadable record is found.
    private long? _durablePosition;
    private bool _hasSkippedLostEnd;

    /// <summary>The position of the last record that was read or skipped.</summary>
    public long Position { get; private set; } = first - 1;

    /// <summary>The number of records that were read.</summary>
    public long RecordCount { get; private set; }

    /// <summary>The byte offset at which the next record would begin.</summary>
    public long EndOffset { get; private set; } = SegmentHeader.Size;

    /// <summary>Called with each record's position and content. The bytes are valid only during the call.</summary>
    public required Action<long, ReadOnlyMemory<byte>> OnRecord { get; init; }

    /// <summary>Called with each range that can't be read. If it throws, the scan ends.</summary>
    public required Action<LogDamage> OnDamage { get; init; }

    /// <summary>How far the log is known to reach. It applies only to the last file.</summary>
    public LogEnd? KnownEnd { get; init; }

    /// <summary>
    /// The number of bytes from <see cref="EndOffset"/> through the last nonzero byte. In the last file, they are a torn tail.
    /// </summary>
    public long TornBytes => reader.EndOfData(EndOffset) - EndOffset;

    /// <summary>Scans the whole file.</summary>
    public void Run()
    {
        while (Position + 1 != firstOfNext && Step())
        {
            // Each step advances by at least one record.
        }

        if (FindLostEndReason() is { } reason) SkipLostEnd(reason);
    }

    private bool Step()
    {
        if (!reader.TryReadHeader(EndOffset, out var header) || header.Position != Position + 1) return SkipDamagedHeader();
        if (reader.TryReadRecord(EndOffset, header, out var record))
        {
            EndOffset += header.TotalSize;
            RecordCount++;
            OnRecord(++Position, record);
            return true;
        }

        if (!WasDurable(header.Position)) return false;
        SkipDamage(EndOffset + header.TotalSize, header.Position, reader.BucketsAt(EndOffset).Named);
        return true;
    }

    // Without a header, it is unknown what was written here, so any bucket may be affected.
    private bool SkipDamagedHeader()
    {
        if (!WasDurable(Position + 1)) return false;
        var end = reader.EndOfData(EndOffset);
        foreach (var (offset, next) in reader.FindHeaders(EndOffset, end, Position + 1))
        {
            if (next.Position >= firstOfNext) continue;
            SkipDamage(offset, next.Position - 1, null);
            return true;
        }

        if (FindLostEndReason() is { } reason) SkipLostEnd(reason);
        else SkipDamage(end, _durablePosition!.Value, null);
        return true;
    }

    // Returns why the end of the log is lost, or null. No record begins with a zero byte, so a truncation has removed no record if only
    // zeros lie between it and the last record.
    private string? FindLostEndReason()
    {
        if (KnownEnd is null || firstOfNext is not null || _hasSkippedLostEnd) return null;
        if (KnownEnd.IsMissingAfter(first)) return $"the next file, {Segment.NameOf(KnownEnd.FirstPosition)}, is missing";
        if (!KnownEnd.IsTruncated(first, reader.Length) || (EndOffset < reader.Length && TornBytes == 0 && !WasDurable(Position + 1)))
            return null;
        return FormattableString.Invariant($"the file is cut, and has {reader.Length} of its {KnownEnd.SegmentBytes} bytes");
    }

    // The number of lost records is unknown, so the position skips one more than the last record known to have existed. That position is
    // beyond the checkpoint, so later startups also see the gap.
    private void SkipLostEnd(string reason)
    {
        _hasSkippedLostEnd = true;
        var (end, last) = (reader.EndOfData(EndOffset), Math.Max(Position, _durablePosition ?? KnownDurablePosition) + 1);
        OnDamage(new LogDamage(reader.Name, EndOffset, end - EndOffset, Position + 1, last, null) { LostEndReason = reason });
        (EndOffset, Position) = (end, last);
    }

    private void SkipDamage(long end, long last, IReadOnlyList<int>? buckets)
    {
        OnDamage(new LogDamage(reader.Name, EndOffset, end - EndOffset, Position + 1, last, buckets));
        (EndOffset, Position) = (end, last);
    }

    private bool WasDurable(long position) =>
        position <= (_durablePosition ??= firstOfNext is { } next
            ? next - 1
            : Math.Max(KnownDurablePosition, DurablePositionFromHeaders()));

    private long KnownDurablePosition => Math.Max(knownDurablePosition, KnownEnd?.DurablePosition ?? 0);

    // Each later header tells what was durable when its record was appended. If the file is truncated or the next file is missing, every
    // record that is found counts as durable instead, so that nothing is discarded as a torn tail.
    private long DurablePositionFromHeaders()
    {
        var isEndLost = KnownEnd is { } knownEnd && (knownEnd.IsMissingAfter(first) || knownEnd.IsTruncated(first, reader.Length));
        var headers = reader.FindHeaders(EndOffset, reader.EndOfData(EndOffset), Position + 1).Select(static match => match.Header);
        return headers.Select(header => isEndLost ? header.Position : header.DurableBefore).DefaultIfEmpty(0).Max();
    }
}
