namespace Swim.Core.Workflows;

/// <summary>
/// A stable merge sort for the expression evaluator. Each comparison is charged to the budget, so the number of comparisons must be the
/// same on every node. With the built-in sort, it could change with the version of .NET.
/// </summary>
internal static class MergeSort
{
    public static void Sort<T>(T[] items, Comparison<T> compare) => Sort(items, new T[items.Length / 2], compare);

    private static void Sort<T>(Span<T> items, T[] spare, Comparison<T> compare)
    {
        var half = items.Length / 2;
        if (half == 0) return;
        Sort(items[..half], spare, compare);
        Sort(items[half..], spare, compare);
        items[..half].CopyTo(spare);
        for (var (left, right, to) = (0, half, 0); left < half; to++)
            items[to] = right == items.Length || compare(spare[left], items[right]) <= 0 ? spare[left++] : items[right++];
    }
}
