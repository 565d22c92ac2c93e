using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The immutable table of contents of a history file, which stays in memory. A history file holds archive entries (archived workflow
/// trees), followed by summary rows that searches read instead of the entries. See docs/internals/protocol.md.
/// </summary>
/// <param name="EntryCount">The number of archive entries in the file.</param>
/// <param name="BlockEnds">The end offset of each block, relative to the start of the first block.</param>
/// <param name="FirstOrdinals">The ordinal of the first entry in each block of entries. Those blocks come first in the file.</param>
/// <param name="Buckets">The buckets that have entries in the file.</param>
/// <param name="Sections">The sections of rows, one for each <see cref="SectionKind"/> and in that order.</param>
internal sealed record HistoryTable(
    int EntryCount, IReadOnlyList<long> BlockEnds, int[] FirstOrdinals, BucketSet Buckets, IReadOnlyList<RowSection> Sections)
{
    // Only a file of dormant runs has the second version, which adds the section of open workflows and a field for the tickets.
    private const int Version = 1, DormantVersion = 2;
    private const int Fields = 6;

    /// <summary>The wake-up tickets, or null unless the entries are dormant runs.</summary>
    public TicketSection? Tickets { get; init; }

    /// <summary>The file offset of the first block. The value isn't serialized.</summary>
    public long BlocksOffset { get; init; }

    /// <summary>The size of the file. The value isn't serialized.</summary>
    public long FileBytes { get; init; }

    public static HistoryTable Read(ref MessagePackReader reader)
    {
        var (fields, version) = (reader.ReadArrayHeader(), reader.ReadInt32());
        Malformed.ThrowUnless((fields, version) is (Fields, Version) or (Fields + 1, DormantVersion), "a history file has a known version");
        var table = new HistoryTable(
            reader.ReadIndex(), reader.ReadList(static (ref from) => from.ReadCount()).ToArray(),
            [.. reader.ReadList(static (ref from) => from.ReadIndex())], reader.ReadBuckets(), reader.ReadList(RowSection.Read));
        return version == Version
            ? table with { Sections = [.. table.Sections, RowSection.Empty] }
            : table with { Tickets = TicketSection.Read(ref reader) };
    }

    /// <summary>Returns the index of the block that contains an archive entry.</summary>
    public int BlockOf(int ordinal) => Array.BinarySearch(FirstOrdinals, ordinal) is var index && index >= 0 ? index : ~index - 1;

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Tickets is null ? Fields : Fields + 1);
        writer.Write(Tickets is null ? Version : DormantVersion);
        writer.Write(EntryCount);
        writer.WriteList(BlockEnds, static (ref to, end) => to.Write(end));
        writer.WriteList(FirstOrdinals, static (ref to, first) => to.Write(first));
        writer.Write(Buckets.Bytes);
        var sections = Tickets is null ? [.. Sections.Take((int)SectionKind.Open)] : Sections;
        writer.WriteList(sections, static (ref to, section) => section.Write(ref to));
        Tickets?.Write(ref writer);
    }
}

/// <summary>
/// Groups the rows of a history file by outcome, so that a search for failures doesn't read the rows of successful workflows.
/// </summary>
internal enum SectionKind
{
    Succeeded,
    Unsuccessful,
    Tombstones,
    Open,
}

/// <summary>
/// Describes the rows of one <see cref="SectionKind"/> in a history file, which are sorted newest first. Searches and expiry use its time
/// ranges to skip a section without reading it. Times are Unix times in milliseconds.
/// </summary>
/// <param name="FirstBlock">
/// The index of the section's first block, which lists the distinct combinations of namespace, name and state in its rows. The next block
/// is a Bloom filter of the labels, and the rows follow it.
/// </param>
/// <param name="NewestByBlock">
/// The submission time of the first workflow in each block of rows. The list is empty if the section has no rows.
/// </param>
/// <param name="Oldest">The submission time of the last row's workflow.</param>
/// <param name="LastFinishedMs">The latest finish time of any row.</param>
/// <param name="EarliestLastWriteMs">The earliest last-write time among the workflows that use the node's retention period.</param>
/// <param name="EarliestExpiryMs">The earliest expiry time among the workflows that have their own retention period.</param>
internal sealed record RowSection(
    int FirstBlock, IReadOnlyList<HlcTimestamp> NewestByBlock, HlcTimestamp Oldest, long LastFinishedMs, long EarliestLastWriteMs,
    long EarliestExpiryMs)
{
    private const int Fields = 6;

    /// <summary>A section without rows, whose expiry times never come.</summary>
    public static RowSection Empty { get; } = new(0, [], default, 0, long.MaxValue, long.MaxValue);

    public static RowSection Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        return new RowSection(
            reader.ReadIndex(), reader.ReadList(static (ref from) => new HlcTimestamp(from.ReadUInt64())).ToArray(),
            new HlcTimestamp(reader.ReadUInt64()), reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(FirstBlock);
        writer.WriteList(NewestByBlock, static (ref to, timestamp) => to.Write(timestamp.Value));
        writer.Write(Oldest.Value);
        writer.Write(LastFinishedMs);
        writer.Write(EarliestLastWriteMs);
        writer.Write(EarliestExpiryMs);
    }
}
