namespace Swim.Core.Primitives;

/// <summary>
/// Extension methods that use a sorted list without duplicates as a set. Unlike a <c>SortedSet</c>, a list needs no object for each value.
/// </summary>
internal static class Ascending
{
    /// <summary>Sorts the values, and removes duplicates. It takes only one pass if they are already sorted and distinct.</summary>
    public static void SortOnce<T>(this List<T> values) where T : IComparable<T>
    {
        if (Ascends(values)) return;
        values.Sort();
        var kept = 1;
        for (var at = 1; at < values.Count; at++)
        {
            if (values[at].CompareTo(values[kept - 1]) != 0) values[kept++] = values[at];
        }

        values.RemoveRange(kept, values.Count - kept);
    }

    /// <summary>Returns true if a sorted list contains the value, using a binary search.</summary>
    public static bool HasAscending(this IReadOnlyList<int> values, int wanted)
    {
        for (var (low, high) = (0, values.Count); low < high;)
        {
            var middle = (low + high) / 2;
            if (values[middle] == wanted) return true;
            (low, high) = values[middle] < wanted ? (middle + 1, high) : (low, middle);
        }

        return false;
    }

    private static bool Ascends<T>(List<T> values) where T : IComparable<T>
    {
        for (var at = 1; at < values.Count; at++)
        {
            if (values[at - 1].CompareTo(values[at]) >= 0) return false;
        }

        return true;
    }
}
