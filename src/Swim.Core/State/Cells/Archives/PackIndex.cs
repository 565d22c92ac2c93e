using System.Runtime.InteropServices;

namespace Swim.Core.Cells.Packs;

/// <summary>The entries of one bucket, as a sorted set in pages. Finding, adding and removing an entry each read one page.</summary>
internal sealed class PackIndex(IndexPages store)
{
    // Ascending. None is empty.
    private readonly List<IndexPage> _pages = [];

    public int Count { get; private set; }

    /// <summary>The least entry that is not below this one.</summary>
    public IndexEntry? FirstFrom(IndexEntry first)
    {
        if (PageOf(first) is var page && page == _pages.Count) return null;
        var entries = store.Read(_pages[page]);
        return entries[PositionOf(first, entries)];
    }

    /// <summary>All that are not below it, ascending. The index must not change meanwhile.</summary>
    public IEnumerable<IndexEntry> From(IndexEntry first)
    {
        for (var page = PageOf(first); page < _pages.Count; page++)
        {
            // The caller may read other pages between two entries.
            for (var at = PositionOf(first, store.Read(_pages[page])); store.Read(_pages[page]) is var all && at < all.Count; at++)
                yield return all[at];
        }
    }

    public void Add(IndexEntry entry)
    {
        if (_pages.Count == 0)
        {
            Replace([entry]);
            return;
        }

        var page = Math.Min(PageOf(entry), _pages.Count - 1);
        var entries = store.Read(_pages[page]);
        var at = PositionOf(entry, entries);
        if (at < entries.Count && entries[at] == entry) return;
        entries.Insert(at, entry);
        Count++;
        if (entries.Count > store.EntriesMax) _pages.Insert(page + 1, store.Add(TakeUpperHalf(entries)));
        store.Write(_pages[page], entries);
    }

    public void Remove(IndexEntry entry)
    {
        if (FirstFrom(entry) != entry) return;
        var page = PageOf(entry);
        var entries = store.Read(_pages[page]);
        entries.RemoveAt(PositionOf(entry, entries));
        Count--;
        if (entries.Count > 0)
        {
            store.Write(_pages[page], entries);
            return;
        }

        store.Free(_pages[page]);
        _pages.RemoveAt(page);
    }

    /// <summary>Has these from now on, which ascend. Its pages are left with some room, or the next entries would split them all.</summary>
    public void Replace(List<IndexEntry> entries)
    {
        _pages.ForEach(store.Free);
        _pages.Clear();
        Count = entries.Count;
        var size = store.EntriesMax - (store.EntriesMax / 8);
        for (var at = 0; at < Count; at += size) _pages.Add(store.Add(entries.GetRange(at, Math.Min(size, Count - at))));
    }

    private static List<IndexEntry> TakeUpperHalf(List<IndexEntry> entries)
    {
        var upper = entries[(entries.Count / 2)..];
        CollectionsMarshal.SetCount(entries, entries.Count / 2);
        return upper;
    }

    private static int PositionOf(IndexEntry entry, List<IndexEntry> entries) =>
        CollectionsMarshal.AsSpan(entries).BinarySearch(entry) is var at && at >= 0 ? at : ~at;

    // The first whose last entry is not below it; their count where there is none.
    private int PageOf(IndexEntry entry) =>
        CollectionsMarshal.AsSpan(_pages).BinarySearch(new Sought(entry)) is var at && at >= 0 ? at : ~at;

    private readonly record struct Sought(IndexEntry Entry) : IComparable<IndexPage>
    {
        public int CompareTo(IndexPage? other) => Entry.CompareTo(other!.Last);
    }
}
