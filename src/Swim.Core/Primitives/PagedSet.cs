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

    // A page's capacity grows by at most this many values at a time, so that little memory is unused.
    private const int GrowthMax = 16;

    // No page is empty unless it is the only one.
    private readonly List<List<T>> _pages = [[]];
    private int _version;

    public int Count { get; private set; }

    /// <summary>The least value. The set must not be empty.</summary>
    public T Min => _pages[0][0];

    /// <summary>Returns the value that compares as equal to this one, or null.</summary>
    public T? Find(T value) => Locate(value) is (var page, >= 0 and var index) ? _pages[page][index] : null;

    /// <summary>Adds the value, or replaces a value that compares as equal.</summary>
    public void Put(T value)
    {
        var (page, index) = Locate(value);
        if (index >= 0)
        {
            _pages[page][index] = value;
            return;
        }

        (page, index) = _pages[page].Count < PageLength ? (page, ~index) : Split(page, ~index);
        var values = _pages[page];
        if (values.Count == values.Capacity) values.Capacity = Math.Min(PageLength, values.Count + Math.Clamp(values.Count, 4, GrowthMax));
        values.Insert(index, value);
        Count++;
        _version++;
    }

    /// <summary>Removes and returns the value that compares as equal to this one. Returns null if there is none.</summary>
    public T? Remove(T value)
    {
        if (Locate(value) is not (var page, >= 0 and var index)) return null;
        var removed = _pages[page][index];
        _pages[page].RemoveAt(index);
        Count--;
        _version++;
        Shrink(page);
        return removed;
    }

    /// <summary>Returns the values from the given one on, in ascending order. The set must not change during the enumeration.</summary>
    public IEnumerable<T> From(T first)
    {
        var (page, index) = Locate(first);
        return Enumerate(page, index < 0 ? ~index : index);
    }

    public IEnumerator<T> GetEnumerator() => Enumerate(0, 0).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IEnumerable<T> Enumerate(int page, int index)
    {
        for (var version = _version; page < _pages.Count; page++, index = 0)
        {
            for (; index < _pages[page].Count; index++)
            {
                yield return _pages[page][index];
                Invariant.Holds(version == _version, "a set does not change while it is enumerated");
            }
        }
    }

    // As in a binary search, the index of a missing value is the bitwise complement of its insertion point.
    private (int Page, int Index) Locate(T value)
    {
        var (low, high) = (1, _pages.Count);

        // A fast path for the first page, because queues and newest-first lists mostly work at the front.
        if (high > 1 && _pages[1][0].CompareTo(value) > 0) high = 1;
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (_pages[middle][0].CompareTo(value) <= 0) low = middle + 1;
            else high = middle;
        }

        return (low - 1, CollectionsMarshal.AsSpan(_pages[low - 1]).BinarySearch(value));
    }

    // Splits a full page, and returns the new insertion point. An insertion at the front of a page or the end of the set starts a new page,
    // so that values that arrive in order leave full pages behind.
    private (int Page, int Index) Split(int page, int index)
    {
        var splitIndex = index == 0 || (index == PageLength && page == _pages.Count - 1) ? index : PageLength / 2;
        _pages.Insert(page + 1, _pages[page][splitIndex..]);
        if (splitIndex < PageLength) _pages[page] = _pages[page][..splitIndex];
        return index <= splitIndex && splitIndex < PageLength ? (page, index) : (page + 1, index - splitIndex);
    }

    private void Shrink(int page)
    {
        var values = _pages[page];
        if (values.Count == 0 && _pages.Count > 1) _pages.RemoveAt(page);
        else if (_pages.Count > 1 && values.Count < values.Capacity / 4) values.Capacity /= 2;
    }
}
