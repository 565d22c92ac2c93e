using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Values;

/// <summary>
/// A map: computed, or a view of a node. Its entries are in the order of their keys, because the order that they were written in is
/// lost when a value is stored.
/// </summary>
internal sealed class MapValue : Value
{
    // Most maps are asked for a few fields. One that serves as a table is worth sorting.
    private const int ScansMax = 16;

    private readonly Budget _budget;
    private (Value Key, Value Value)[]? _entries;
    private int _scans;

    public MapValue(DocumentNode node, Budget budget) => (Source, _budget) = (node, budget);

    /// <summary>The caller has sorted the entries and paid for them.</summary>
    public MapValue((Value Key, Value Value)[] entries, Budget budget) => (_entries, _budget) = (entries, budget);

    public override Kinds Kind => Kinds.Map;

    public int Count => _entries?.Length ?? Source!.Members.Count;

    public (Value Key, Value Value)[] Entries => _entries ??= ReadEntries();

    /// <summary>Sorts the entries in place; fails if a key stands twice.</summary>
    public static Value Create((Value Key, Value Value)[] entries, Budget budget)
    {
        Sort(entries, budget);
        for (var i = 1; i < entries.Length; i++)
        {
            if (ValueOrder.Compare(entries[i - 1].Key, entries[i].Key, budget) == 0) return Twice(entries[i].Key);
        }
        return new MapValue(entries, budget);
    }

    public static Failure Twice(Value key) => new(() => $"The key '{DocumentPath.Shorten(ScalarText.Of(key))}' stands twice in a map");

    /// <summary>Null if the key is not there.</summary>
    public Value? Find(Value key)
    {
        if (_entries is null && _scans++ < ScansMax) return key is TextValue name ? Scan(name.Text) : null;
        var entries = Entries;
        for (var (low, high) = (0, entries.Length); low < high;)
        {
            var middle = (low + high) / 2;
            var order = ValueOrder.Compare(key, entries[middle].Key, _budget);
            if (order == 0) return entries[middle].Value;
            (low, high) = order < 0 ? (low, middle) : (middle + 1, high);
        }
        return null;
    }

    public Failure Missing(Value key) => new(() => $"There is no field '{DocumentPath.Shorten(ScalarText.Of(key))}'")
    {
        IsMissing = true,
        Hint = () => NearestName.Suggest(ScalarText.Of(key), Names().Order(Utf8Order.Instance)),
    };

    private IEnumerable<string> Names() =>
        (Source?.Members.Select(member => member.Name) ?? Entries.Select(entry => ScalarText.Of(entry.Key))).Select(DocumentPath.Shorten);

    private Value? Scan(string name)
    {
        // All versions must charge the same, although a large node has an index.
        _budget.ReadText(Source!.Members.Count * (2L + name.Length / 8));
        return Source.Find(name) is { } found ? Of(found, _budget) : null;
    }

    // The price must not depend on the order of the members, so it is paid in advance and not by the comparison.
    private (Value, Value)[] ReadEntries()
    {
        var members = Source!.Members;
        _budget.BuildElements(1L + members.Count);
        _budget.ReadText(members.Sum(member => 8L + member.Name.Length / 4) * (1 + int.Log2(members.Count)));
        var sorted = members.OrderBy(member => member.Name, Utf8Order.Instance);
        return [.. sorted.Select(member => ((Value)member.Name, Of(member.Value, _budget)))];
    }

    private static void Sort((Value Key, Value Value)[] entries, Budget budget) =>
        MergeSort.Sort(entries, (a, b) => ValueOrder.Compare(a.Key, b.Key, budget));
}
