using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Computes the combinations of a <c>matrix</c> loop: the Cartesian product of its lists (axes), without the combinations that match an
/// <c>exclude</c> entry. Entries that name the same axes are looked up together in a hash set. The work therefore grows with the number of
/// combinations and of such sets, not with the number of entries or the size of the values.
/// </summary>
internal sealed class Matrix
{
    private readonly IReadOnlyList<(string Name, List<DocumentNode> Items)> _axes;

    // These are filled only for the axes that 'exclude' names. They map a text, or an item's index, to the index of the first item with the
    // same text.
    private readonly Dictionary<string, int>?[] _firstIndexByText;
    private readonly int[]?[] _firstEqualIndex;

    // The key has one bit for each axis that an entry names. The values are the entries' item indexes, encoded by KeyOf.
    private readonly SortedDictionary<int, HashSet<int>> _excludedByAxisMask = [];

    /// <summary>
    /// Creates a matrix of at most 16 lists. No list may be empty, and the number of combinations must fit in an <c>int</c>.
    /// </summary>
    public Matrix(IReadOnlyList<(string Name, List<DocumentNode> Items)> axes, DocumentNode exclude)
    {
        _axes = axes;
        _firstIndexByText = new Dictionary<string, int>?[axes.Count];
        _firstEqualIndex = new int[]?[axes.Count];
        Count = axes.Aggregate(1, static (product, axis) => product * axis.Items.Count);
        foreach (var entry in exclude.Items) Exclude(entry);
    }

    /// <summary>The number of combinations, including the excluded ones.</summary>
    public int Count { get; }

    /// <summary>The number of values that <see cref="Rows"/> compares.</summary>
    public long ComparisonCount => Count * _excludedByAxisMask.Keys.Sum(static axisMask => (long)int.PopCount(axisMask));

    /// <summary>Returns the combinations that aren't excluded. The first list varies slowest.</summary>
    public IEnumerable<DocumentNode> Rows()
    {
        var picks = new int[_axes.Count];
        var excluded = _excludedByAxisMask.ToArray();
        for (var row = 0; row < Count; row++)
        {
            if (!Array.Exists(excluded, set => set.Value.Contains(KeyOf(set.Key, picks))))
                yield return ValueNodes.Map(_axes.Select((axis, axisIndex) => (axis.Name, axis.Items[picks[axisIndex]])));
            for (var axisIndex = picks.Length - 1; axisIndex >= 0 && ++picks[axisIndex] == _axes[axisIndex].Items.Count; axisIndex--)
                picks[axisIndex] = 0;
        }
    }

    // Values are compared as text, so that 8 and "8" are the same version.
    private static string TextOf(DocumentNode value) =>
        value.Kind == DocumentKind.Text ? value.Value : System.Text.Encoding.UTF8.GetString(CanonicalJson.Write(value));

    private void Exclude(DocumentNode entry)
    {
        var (axisMask, picks) = (0, new int[_axes.Count]);
        for (var axisIndex = 0; axisIndex < _axes.Count; axisIndex++)
        {
            if (entry.Find(_axes[axisIndex].Name) is not { } value) continue;
            if (!FirstIndexByText(axisIndex).TryGetValue(TextOf(value), out picks[axisIndex])) return;
            axisMask |= 1 << axisIndex;
        }

        if (!_excludedByAxisMask.TryGetValue(axisMask, out var keys)) _excludedByAxisMask[axisMask] = keys = [];
        keys.Add(KeyOf(axisMask, picks));
    }

    private Dictionary<string, int> FirstIndexByText(int axis)
    {
        if (_firstIndexByText[axis] is { } cached) return cached;
        var first = _firstIndexByText[axis] = [];
        var texts = _axes[axis].Items.Select(TextOf);
        _firstEqualIndex[axis] = [.. texts.Select((text, item) => first.TryAdd(text, item) ? item : first[text])];
        return first;
    }

    // Encodes the picked items of the masked axes as one mixed-radix number.
    private int KeyOf(int axisMask, int[] picks)
    {
        var key = 0;
        for (; axisMask != 0; axisMask &= axisMask - 1)
        {
            var axisIndex = int.TrailingZeroCount(axisMask);
            key = (key * _axes[axisIndex].Items.Count) + _firstEqualIndex[axisIndex]![picks[axisIndex]];
        }

        return key;
    }
}
