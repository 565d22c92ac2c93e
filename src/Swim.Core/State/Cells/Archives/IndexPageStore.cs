using System.Runtime.InteropServices;

namespace Swim.Core.State;

/// <summary>
/// Stores the pages of all buckets' archive indexes, which map workflow IDs to history files. Pages stay in memory up to a limit, and
/// further pages go to a swap file, so that a long history doesn't fill the memory.
/// </summary>
internal sealed class IndexPageStore(MemoryAccount memory, IndexLimits limits)
{
    // Caches the swapped page that was read last, because one input usually needs the same page several times.
    private readonly List<IndexEntry> _buffer = [];
    private IndexPage? _bufferedPage;

    // The memory that the entries of all pages that aren't swapped out use.
    private long _residentBytes;

    /// <summary>The swap file. If it is null, all pages stay in memory.</summary>
    public IndexSwap? Swap { get; set; }

    public int PageEntriesMax => limits.PageEntries;

    public IndexPage Add(List<IndexEntry> entries)
    {
        var page = new IndexPage();
        memory.Add(MemoryAccount.PerIndexPage);
        Write(page, entries);
        return page;
    }

    /// <summary>
    /// Returns a page's entries. The list is valid only until another page is read. A caller that changes the list must then call
    /// <see cref="Write"/> or free the page.
    /// </summary>
    public List<IndexEntry> Read(IndexPage page)
    {
        if (page.Swapped is not { } swapped) return page.Entries!;
        if (_bufferedPage == page) return _buffer;
        _bufferedPage = null;
        CollectionsMarshal.SetCount(_buffer, swapped.Bytes / IndexEntry.Bytes);
        Swap!.Read(swapped, BytesOf(_buffer));
        _bufferedPage = page;
        return _buffer;
    }

    /// <summary>
    /// Replaces a page's entries, of which there must be at least one. If the page can't be swapped out, it stays in memory despite the
    /// limit.
    /// </summary>
    public void Write(IndexPage page, List<IndexEntry> entries)
    {
        page.Last = entries[^1];
        SetResident(page, null);

        // A page that has been swapped out once stays in the swap file.
        if (page.Swapped is not null || _residentBytes + (entries.Count * IndexEntry.Bytes) > limits.Bytes)
            page.Swapped = Swap?.TryWrite(BytesOf(entries), page.Swapped, PageEntriesMax * IndexEntry.Bytes);
        if (page.Swapped is not null) return;
        if (_bufferedPage == page) _bufferedPage = null;
        SetResident(page, Trimmed(entries == _buffer ? [.. entries] : entries));
    }

    public void Free(IndexPage page)
    {
        if (page.Swapped is { } swapped) Swap!.Free(swapped);
        SetResident(page, null);
        memory.Add(-MemoryAccount.PerIndexPage);
    }

    private static Span<byte> BytesOf(List<IndexEntry> entries) => MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(entries));

    // Limits the spare capacity, because a list doubles its capacity when it grows.
    private static List<IndexEntry> Trimmed(List<IndexEntry> entries)
    {
        var slack = (entries.Count / 8) + 4;
        if (entries.Capacity > entries.Count + (2 * slack)) entries.Capacity = entries.Count + slack;
        return entries;
    }

    // Sets or clears a page's in-memory entries, and accounts for their memory.
    private void SetResident(IndexPage page, List<IndexEntry>? entries)
    {
        var bytes = (entries?.Capacity ?? 0) * IndexEntry.Bytes;
        _residentBytes += bytes - page.MemoryBytes;
        memory.Add(bytes - page.MemoryBytes);
        (page.Entries, page.MemoryBytes) = (entries, bytes);
    }
}

/// <summary>A range of consecutive entries of a <see cref="ArchiveIndex"/>. The entries are either in memory or in the swap file.</summary>
internal sealed class IndexPage
{
    /// <summary>The page's greatest entry, which stays in memory so that a search can choose the page without reading it.</summary>
    public IndexEntry Last { get; set; }

    /// <summary>The entries, or null while the page is swapped out.</summary>
    public List<IndexEntry>? Entries { get; set; }

    /// <summary>The memory that is accounted for <c>Entries</c>.</summary>
    public int MemoryBytes { get; set; }

    /// <summary>The page's location in the swap file, or null while the page is in memory.</summary>
    public SwappedPage? Swapped { get; set; }
}

/// <summary>Limits the archive index: how many <paramref name="Bytes"/> stay in memory, and how many entries a page can have.</summary>
internal readonly record struct IndexLimits(long Bytes, int PageEntries = 512);
