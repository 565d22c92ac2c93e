using System.Runtime.InteropServices;

namespace Swim.Core.State;

/// <summary>
/// The archive index of one bucket, which maps prefixes of workflow IDs to locations in history files. It is a sorted set, split into pages
/// that can be swapped to disk. Finding, adding or removing an entry reads only one page.
/// </summary>
internal sealed class ArchiveIndex(IndexPageStore pageStore)
{
    // The pages are in ascending order, and none is empty.
    private readonly List<IndexPage> _pages = [];

    public int Count { get; private set; }

    /// <summary>Returns the least entry that is greater than or equal to the given one, or null.</summary>
    public IndexEntry? FirstFrom(IndexEntry first)
    {
        if (PageOf(first) is var page && page == _pages.Count) return null;
        var entries = pageStore.Read(_pages[page]);
        return entries[PositionOf(first, entries)];
    }

    /// <summary>Returns the entries from the given one on, in ascending order. The index must not change during the enumeration.</summary>
    public IEnumerable<IndexEntry> From(IndexEntry first)
    {
        for (var page = PageOf(first); page < _pages.Count; page++)
        {
            // The page is read again for each entry, because the caller may read other pages in between, which reuses the buffer.
            for (var position = PositionOf(first, pageStore.Read(_pages[page])); pageStore.Read(_pages[page]) is var pageEntries
                && position < pageEntries.Count; position++)
                yield return pageEntries[position];
        }
    }

    public void Add(IndexEntry entry)
    {
        if (_pages.Count == 0)
        {
            ReplaceAll([entry]);
            return;
        }

        var page = Math.Min(PageOf(entry), _pages.Count - 1);
        var entries = pageStore.Read(_pages[page]);
        var position = PositionOf(entry, entries);
        if (position < entries.Count && entries[position] == entry) return;
        entries.Insert(position, entry);
        Count++;
        if (entries.Count > pageStore.PageEntriesMax) _pages.Insert(page + 1, pageStore.Add(TakeUpperHalf(entries)));
        pageStore.Write(_pages[page], entries);
    }

    public void Remove(IndexEntry entry)
    {
        if (FirstFrom(entry) != entry) return;
        var page = PageOf(entry);
        var entries = pageStore.Read(_pages[page]);
        entries.RemoveAt(PositionOf(entry, entries));
        Count--;
        if (entries.Count > 0)
        {
            pageStore.Write(_pages[page], entries);
            return;
        }

        pageStore.Free(_pages[page]);
        _pages.RemoveAt(page);
    }

    /// <summary>
    /// Replaces the content with entries that are in ascending order. Each page gets some free space, because the next additions would
    /// otherwise split every page.
    /// </summary>
    public void ReplaceAll(List<IndexEntry> entries)
    {
        _pages.ForEach(pageStore.Free);
        _pages.Clear();
        Count = entries.Count;
        var size = pageStore.PageEntriesMax - (pageStore.PageEntriesMax / 8);
        for (var position = 0; position < Count; position += size)
            _pages.Add(pageStore.Add(entries.GetRange(position, Math.Min(size, Count - position))));
    }

    private static List<IndexEntry> TakeUpperHalf(List<IndexEntry> entries)
    {
        var upper = entries[(entries.Count / 2)..];
        CollectionsMarshal.SetCount(entries, entries.Count / 2);
        return upper;
    }

    private static int PositionOf(IndexEntry entry, List<IndexEntry> entries) =>
        CollectionsMarshal.AsSpan(entries).BinarySearch(entry) is var position && position >= 0 ? position : ~position;

    // Returns the first page whose last entry isn't less than the given one, or the number of pages if there is none.
    private int PageOf(IndexEntry entry) =>
        CollectionsMarshal.AsSpan(_pages).BinarySearch(new PageSearchKey(entry)) is var position && position >= 0 ? position : ~position;

    private readonly record struct PageSearchKey(IndexEntry Entry) : IComparable<IndexPage>
    {
        public int CompareTo(IndexPage? other) => Entry.CompareTo(other!.Last);
    }
}
