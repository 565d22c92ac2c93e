using MessagePack;
using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Core.Cells.Packs;

/// <summary>The table of contents of a history file. It stays in memory, and never changes. Format: docs/internals/protocol.md.</summary>
/// <param name="Packs">How many packs the file has.</param>
/// <param name="BlockEnds">Where each block ends, counted from the beginning of the first.</param>
/// <param name="FirstPacks">The ordinal of the first pack in each block of packs. These blocks come first.</param>
/// <param name="Buckets">The buckets that have packs in it.</param>
/// <param name="Sections">One for each <see cref="SectionKind"/>, in that order.</param>
internal sealed record HistoryTable(
    int Packs, IReadOnlyList<long> BlockEnds, int[] FirstPacks, BucketSet Buckets, IReadOnlyList<RowSection> Sections)
{
    private const int Version = 1;
    private const int Fields = 6;

    /// <summary>Where the first block begins in the file. Not stored.</summary>
    public long BlocksOffset { get; init; }

    /// <summary>Not stored.</summary>
    public long FileBytes { get; init; }

    public static HistoryTable Read(ref MessagePackReader reader)
    {
        Malformed.Unless(reader.ReadArrayHeader() == Fields && reader.ReadInt32() == Version, "a history file has a known version");
        return new HistoryTable(
            reader.ReadIndex(), reader.ReadList(static (ref from) => from.ReadCount()).ToArray(),
            [.. reader.ReadList(static (ref from) => from.ReadIndex())], reader.ReadBuckets(), reader.ReadList(RowSection.Read));
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(Version);
        writer.Write(Packs);
        writer.WriteList(BlockEnds, static (ref to, end) => to.Write(end));
        writer.WriteList(FirstPacks, static (ref to, first) => to.Write(first));
        writer.Write(Buckets.Bytes);
        writer.WriteList(Sections, static (ref to, section) => section.Write(ref to));
    }
}

/// <summary>Rows are kept apart by these, so that a search for failures does not go through all that has succeeded.</summary>
internal enum SectionKind
{
    Succeeded,
    Unsuccessful,
    Tombstones,
}

/// <summary>The rows of one <see cref="SectionKind"/> in a file, newest first. Times are wall times in ms.</summary>
/// <param name="FirstBlock">The block with the kinds of its rows. The filter of their labels follows, and then the rows.</param>
/// <param name="Newest">When the first workflow in each block of rows was submitted. Empty where there are no rows.</param>
/// <param name="Oldest">The same for the last row.</param>
/// <param name="LastEndMs">When the last of them ended.</param>
/// <param name="FirstWriteMs">The earliest last write of those that have the node's retention.</param>
/// <param name="FirstExpiryMs">When the first retention ends of those that have their own.</param>
internal sealed record RowSection(
    int FirstBlock, IReadOnlyList<HlcTimestamp> Newest, HlcTimestamp Oldest, long LastEndMs, long FirstWriteMs, long FirstExpiryMs)
{
    private const int Fields = 6;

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
        writer.WriteList(Newest, static (ref to, stamp) => to.Write(stamp.Value));
        writer.Write(Oldest.Value);
        writer.Write(LastEndMs);
        writer.Write(FirstWriteMs);
        writer.Write(FirstExpiryMs);
    }
}
