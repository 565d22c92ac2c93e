using Swim.Core.Runs.Control;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Planning.Control;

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
    private readonly Dictionary<string, int>?[] _firstByText;
    private readonly int[]?[] _firstEqual;

    // The key has one bit for each axis that an entry names. The values are the entries' item indexes, encoded by KeyOf.
    private readonly SortedDictionary<int, HashSet<int>> _excluded = [];

    /// <summary>
    /// Creates a matrix of at most 16 lists. No list may be empty, and the number of combinations must fit in an <c>int</c>.
    /// </summary>
    public Matrix(IReadOnlyList<(string Name, List<DocumentNode> Items)> axes, DocumentNode exclude)
    {
        _axes = axes;
        _firstByText = new Dictionary<string, int>?[axes.Count];
        _firstEqual = new int[]?[axes.Count];
        Count = axes.Aggregate(1, static (product, axis) => product * axis.Items.Count);
        foreach (var entry in exclude.Items) Exclude(entry);
    }

    /// <summary>The number of combinations, including the excluded ones.</summary>
    public int Count { get; }

    /// <summary>The number of values that <see cref="Rows"/> compares.</summary>
    public long Work => Count * _excluded.Keys.Sum(static named => (long)int.PopCount(named));

    /// <summary>Returns the combinations that aren't excluded. The first list varies slowest.</summary>
    public IEnumerable<DocumentNode> Rows()
    {
        var picks = new int[_axes.Count];
        var excluded = _excluded.ToArray();
        for (var row = 0; row < Count; row++)
        {
            if (!Array.Exists(excluded, set => set.Value.Contains(KeyOf(set.Key, picks))))
                yield return Values.Map(_axes.Select((axis, at) => (axis.Name, axis.Items[picks[at]])));
            for (var at = picks.Length - 1; at >= 0 && ++picks[at] == _axes[at].Items.Count; at--) picks[at] = 0;
        }
    }

    // Values are compared as text, so that 8 and "8" are the same version.
    private static string TextOf(DocumentNode value) =>
        value.Kind == DocumentKind.Text ? value.Value : System.Text.Encoding.UTF8.GetString(CanonicalJson.Write(value));

    private void Exclude(DocumentNode entry)
    {
        var (named, picks) = (0, new int[_axes.Count]);
        for (var at = 0; at < _axes.Count; at++)
        {
            if (entry.Find(_axes[at].Name) is not { } value) continue;
            if (!FirstByText(at).TryGetValue(TextOf(value), out picks[at])) return;
            named |= 1 << at;
        }

        if (!_excluded.TryGetValue(named, out var keys)) _excluded[named] = keys = [];
        keys.Add(KeyOf(named, picks));
    }

    private Dictionary<string, int> FirstByText(int axis)
    {
        if (_firstByText[axis] is { } known) return known;
        var first = _firstByText[axis] = [];
        var texts = _axes[axis].Items.Select(TextOf);
        _firstEqual[axis] = [.. texts.Select((text, item) => first.TryAdd(text, item) ? item : first[text])];
        return first;
    }

    // Encodes the picked items of the masked axes as one mixed-radix number.
    private int KeyOf(int named, int[] picks)
    {
        var key = 0;
        for (; named != 0; named &= named - 1)
        {
            var at = int.TrailingZeroCount(named);
            key = (key * _axes[at].Items.Count) + _firstEqual[at]![picks[at]];
        }

        return key;
    }
}
