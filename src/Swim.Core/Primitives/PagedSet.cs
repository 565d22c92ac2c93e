using System.Collections;
using System.Runtime.InteropServices;

namespace Swim.Core.Primitives;

/// <summary>
/// A sorted set that stores its values in small arrays (pages), for large collections on the state thread. A <see cref="SortedSet{T}"/> has
/// an object of at least 48 bytes for each value, which the garbage collector must copy, and a dictionary blocks its thread whenever it
/// doubles.
/// </summary>
internal sealed class PagedSet<T> : IReadOnlyCollection<T>
    where T : struct, IComparable<T>
{
    private const int PageLength = 64;
    private const int GrowthMax = 16;

    // No page is empty unless it is the only one.
    private readonly List<List<T>> _pages = [[]];
    private int _version;

    public int Count { get; private set; }

    /// <summary>The least value. The set must not be empty.</summary>
    public T Min => _pages[0][0];

    /// <summary>Returns the value that compares as equal to this one, or null.</summary>
    public T? Find(T value) => Locate(value) is (var page, >= 0 and var at) ? _pages[page][at] : null;

    /// <summary>Adds the value, or replaces a value that compares as equal.</summary>
    public void Put(T value)
    {
        var (page, at) = Locate(value);
        if (at >= 0)
        {
            _pages[page][at] = value;
            return;
        }

        (page, at) = _pages[page].Count < PageLength ? (page, ~at) : Split(page, ~at);
        var values = _pages[page];
        if (values.Count == values.Capacity) values.Capacity = Math.Min(PageLength, values.Count + Math.Clamp(values.Count, 4, GrowthMax));
        values.Insert(at, value);
        Count++;
        _version++;
    }

    /// <summary>Removes and returns the value that compares as equal to this one. Returns null if there is none.</summary>
    public T? Remove(T value)
    {
        if (Locate(value) is not (var page, >= 0 and var at)) return null;
        var removed = _pages[page][at];
        _pages[page].RemoveAt(at);
        Count--;
        _version++;
        Shrink(page);
        return removed;
    }

    /// <summary>Returns the values from the given one on, in ascending order. The set must not change during the enumeration.</summary>
    public IEnumerable<T> From(T first)
    {
        var (page, at) = Locate(first);
        return Walk(page, at < 0 ? ~at : at);
    }

    public IEnumerator<T> GetEnumerator() => Walk(0, 0).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IEnumerable<T> Walk(int page, int at)
    {
        for (var version = _version; page < _pages.Count; page++, at = 0)
        {
            for (; at < _pages[page].Count; at++)
            {
                yield return _pages[page][at];
                Invariant.Holds(version == _version, "a set does not change while it is enumerated");
            }
        }
    }

    // As in a binary search, the index of a missing value is the bitwise complement of its insertion point.
    private (int Page, int At) Locate(T value)
    {
        var (from, to) = (1, _pages.Count);

        // A fast path for the first page, because queues and newest-first lists mostly work at the front.
        if (to > 1 && _pages[1][0].CompareTo(value) > 0) to = 1;
        while (from < to)
        {
            var middle = (from + to) >> 1;
            if (_pages[middle][0].CompareTo(value) <= 0) from = middle + 1;
            else to = middle;
        }

        return (from - 1, CollectionsMarshal.AsSpan(_pages[from - 1]).BinarySearch(value));
    }

    // Splits a full page, and returns the new insertion point. An insertion at the front of a page or the end of the set starts a new page,
    // so that values that arrive in order leave full pages behind.
    private (int Page, int At) Split(int page, int at)
    {
        var cut = at == 0 || (at == PageLength && page == _pages.Count - 1) ? at : PageLength / 2;
        _pages.Insert(page + 1, _pages[page][cut..]);
        if (cut < PageLength) _pages[page] = _pages[page][..cut];
        return at <= cut && cut < PageLength ? (page, at) : (page + 1, at - cut);
    }

    private void Shrink(int page)
    {
        var values = _pages[page];
        if (values.Count == 0 && _pages.Count > 1) _pages.RemoveAt(page);
        else if (_pages.Count > 1 && values.Count < values.Capacity / 4) values.Capacity /= 2;
    }
}
