using System.Runtime.InteropServices;

namespace Swim.Core.Cells.Packs;

/// <summary>Keeps the pages of all buckets' indexes: in memory up to a limit, and the others in a swap file.</summary>
internal sealed class IndexPages(HeldMemory memory, IndexLimits limits)
{
    // The swapped page that was read last: one input mostly asks for the same several times.
    private readonly List<IndexEntry> _buffer = [];
    private IndexPage? _buffered;
    private long _bytes;

    /// <summary>Without one, all pages are in memory.</summary>
    public IndexSwap? Swap { get; set; }

    public int EntriesMax => limits.PageEntries;

    public IndexPage Add(List<IndexEntry> entries)
    {
        var page = new IndexPage();
        memory.Add(HeldMemory.OfIndexPage);
        Write(page, entries);
        return page;
    }

    /// <summary>The list is good until another page is read. Whoever changes it must <see cref="Write"/> it, or free the page.</summary>
    public List<IndexEntry> Read(IndexPage page)
    {
        if (page.Swapped is not { } swapped) return page.Entries!;
        if (_buffered == page) return _buffer;
        _buffered = null;
        CollectionsMarshal.SetCount(_buffer, swapped.Bytes / IndexEntry.Bytes);
        Swap!.Read(swapped, BytesOf(_buffer));
        _buffered = page;
        return _buffer;
    }

    /// <summary>The page has these entries now, at least one. If it cannot be swapped out, it stays in memory beyond the limit.</summary>
    public void Write(IndexPage page, List<IndexEntry> entries)
    {
        page.Last = entries[^1];
        Hold(page, null);
        if (page.Swapped is not null || _bytes + (entries.Count * IndexEntry.Bytes) > limits.Bytes)
            page.Swapped = Swap?.TryWrite(BytesOf(entries), page.Swapped, EntriesMax * IndexEntry.Bytes);
        if (page.Swapped is not null) return;
        if (_buffered == page) _buffered = null;
        Hold(page, Trimmed(entries == _buffer ? [.. entries] : entries));
    }

    public void Free(IndexPage page)
    {
        if (page.Swapped is { } swapped) Swap!.Free(swapped);
        Hold(page, null);
        memory.Add(-HeldMemory.OfIndexPage);
    }

    private static Span<byte> BytesOf(List<IndexEntry> entries) => MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(entries));

    // A list doubles by itself.
    private static List<IndexEntry> Trimmed(List<IndexEntry> entries)
    {
        var room = (entries.Count / 8) + 4;
        if (entries.Capacity > entries.Count + (2 * room)) entries.Capacity = entries.Count + room;
        return entries;
    }

    private void Hold(IndexPage page, List<IndexEntry>? entries)
    {
        var bytes = (entries?.Capacity ?? 0) * IndexEntry.Bytes;
        _bytes += bytes - page.HeldBytes;
        memory.Add(bytes - page.HeldBytes);
        (page.Entries, page.HeldBytes) = (entries, bytes);
    }
}

/// <summary>Some entries of a <see cref="PackIndex"/> that follow each other. They are in memory, or swapped out.</summary>
internal sealed class IndexPage
{
    public IndexEntry Last { get; set; }

    public List<IndexEntry>? Entries { get; set; }

    public int HeldBytes { get; set; }

    public SwappedPage? Swapped { get; set; }
}

/// <summary>How many <paramref name="Bytes"/> of the index stay in memory, and how many entries a page has at most.</summary>
internal readonly record struct IndexLimits(long Bytes, int PageEntries = 512);
