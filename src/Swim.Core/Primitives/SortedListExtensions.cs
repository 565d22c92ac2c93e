namespace Swim.Core.Primitives;

/// <summary>
/// Extension methods that use a sorted list without duplicates as a set. Unlike a <c>SortedSet</c>, a list needs no object for each value.
/// </summary>
internal static class SortedListExtensions
{
    /// <summary>Sorts the values, and removes duplicates. It takes only one pass if they are already sorted and distinct.</summary>
    public static void SortDistinct<T>(this List<T> values) where T : IComparable<T>
    {
        if (IsStrictlyAscending(values)) return;
        values.Sort();
        var kept = 1;
        for (var index = 1; index < values.Count; index++)
        {
            if (values[index].CompareTo(values[kept - 1]) != 0) values[kept++] = values[index];
        }

        values.RemoveRange(kept, values.Count - kept);
    }

    /// <summary>Returns true if a sorted list contains the value, using a binary search.</summary>
    public static bool ContainsSorted(this IReadOnlyList<int> values, int wanted)
    {
        for (var (low, high) = (0, values.Count); low < high;)
        {
            var middle = (low + high) / 2;
            if (values[middle] == wanted) return true;
            (low, high) = values[middle] < wanted ? (middle + 1, high) : (low, middle);
        }

        return false;
    }

    private static bool IsStrictlyAscending<T>(List<T> values) where T : IComparable<T>
    {
        for (var index = 1; index < values.Count; index++)
        {
            if (values[index - 1].CompareTo(values[index]) >= 0) return false;
        }

        return true;
    }
}
