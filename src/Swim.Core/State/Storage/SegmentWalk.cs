namespace Swim.Core.Storage;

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
/// <param name="through">A position up to which the log is known from other sources, such as the checkpoint, to have been durable.</param>
internal sealed class SegmentWalk(SegmentReader reader, long first, long? firstOfNext, long through)
{
    // The position up to which records were durable. It is computed when the first unreadable record is found.
    private long? _durable;
    private bool _hasPassedLostEnd;

    /// <summary>The position of the last record that was read or skipped.</summary>
    public long Position { get; private set; } = first - 1;

    /// <summary>The number of records that were read.</summary>
    public long Records { get; private set; }

    /// <summary>The byte offset at which the next record would begin.</summary>
    public long End { get; private set; } = SegmentHeader.Size;

    /// <summary>Called with each record's position and content. The bytes are valid only during the call.</summary>
    public required Action<long, ReadOnlyMemory<byte>> OnRecord { get; init; }

    /// <summary>Called with each range that can't be read. If it throws, the scan ends.</summary>
    public required Action<LogDamage> OnDamage { get; init; }

    /// <summary>How far the log is known to reach. It applies only to the last file.</summary>
    public LogEnd? Known { get; init; }

    /// <summary>The number of bytes from <see cref="End"/> through the last nonzero byte. In the last file, they are a torn tail.</summary>
    public long TornBytes => reader.EndOfData(End) - End;

    /// <summary>Scans the whole file.</summary>
    public void Run()
    {
        while (Position + 1 != firstOfNext && Step())
        {
            // Each step advances by at least one record.
        }

        if (LostEnd() is { } what) PassLostEnd(what);
    }

    private bool Step()
    {
        if (!reader.TryReadHead(End, out var head) || head.Position != Position + 1) return PassUnknown();
        if (reader.TryReadRecord(End, head, out var record))
        {
            End += head.FrameSize;
            Records++;
            OnRecord(++Position, record);
            return true;
        }

        if (!WasDurable(head.Position)) return false;
        Pass(End + head.FrameSize, head.Position, reader.BucketsAt(End).Named);
        return true;
    }

    // Without a header, it is unknown what was written here, so any bucket may be affected.
    private bool PassUnknown()
    {
        if (!WasDurable(Position + 1)) return false;
        var end = reader.EndOfData(End);
        foreach (var (offset, next) in reader.HeadsFrom(End, end, Position + 1))
        {
            if (next.Position >= firstOfNext) continue;
            Pass(offset, next.Position - 1, null);
            return true;
        }

        if (LostEnd() is { } what) PassLostEnd(what);
        else Pass(end, _durable!.Value, null);
        return true;
    }

    // Returns why the end of the log is lost, or null. No record begins with a zero byte, so a truncation has removed no record if only
    // zeros lie between it and the last record.
    private string? LostEnd()
    {
        if (Known is null || firstOfNext is not null || _hasPassedLostEnd) return null;
        if (Known.IsMissingAfter(first)) return $"the next file, {Segment.NameOf(Known.First)}, is missing";
        if (!Known.IsCut(first, reader.Length) || (End < reader.Length && TornBytes == 0 && !WasDurable(Position + 1))) return null;
        return FormattableString.Invariant($"the file is cut, and has {reader.Length} of its {Known.Bytes} bytes");
    }

    // The number of lost records is unknown. Skipping one more than is known keeps the gap visible to later startups, beyond any
    // checkpoint.
    private void PassLostEnd(string what)
    {
        _hasPassedLostEnd = true;
        var (end, last) = (reader.EndOfData(End), Math.Max(Position, _durable ?? Through) + 1);
        OnDamage(new LogDamage(reader.Name, End, end - End, Position + 1, last, null) { LostEnd = what });
        (End, Position) = (end, last);
    }

    private void Pass(long end, long last, IReadOnlyList<int>? buckets)
    {
        OnDamage(new LogDamage(reader.Name, End, end - End, Position + 1, last, buckets));
        (End, Position) = (end, last);
    }

    private bool WasDurable(long position) => position <= (_durable ??= firstOfNext is { } next ? next - 1 : Math.Max(Through, ProvedDurable()));

    private long Through => Math.Max(through, Known?.Through ?? 0);

    // Each later header tells what was durable when its record was appended. If the end of the log is lost, no record counts as a torn
    // tail.
    private long ProvedDurable()
    {
        var isShort = Known is { } known && (known.IsMissingAfter(first) || known.IsCut(first, reader.Length));
        var heads = reader.HeadsFrom(End, reader.EndOfData(End), Position + 1).Select(static found => found.Head);
        return heads.Select(head => isShort ? head.Position : head.DurableBefore).DefaultIfEmpty(0).Max();
    }
}
