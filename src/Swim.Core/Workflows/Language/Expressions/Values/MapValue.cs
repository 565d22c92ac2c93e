namespace Swim.Core.Workflows;

/// <summary>
/// A map in an expression. It either holds computed entries, or wraps a <c>DocumentNode</c>. The entries are sorted by key, because their
/// original order is lost when a value is stored.
/// </summary>
internal sealed class MapValue : Value
{
    // Most maps are asked for only a few fields. After this many lookups, the map is probably used as a table and is worth sorting.
    private const int ScansMax = 16;

    private readonly StepBudget _budget;
    private (Value Key, Value Value)[]? _entries;
    private int _scans;

    public MapValue(DocumentNode node, StepBudget budget) => (Source, _budget) = (node, budget);

    /// <summary>Creates a computed map. The caller must already have sorted the entries and charged the budget for them.</summary>
    public MapValue((Value Key, Value Value)[] entries, StepBudget budget) => (_entries, _budget) = (entries, budget);

    public override ValueKinds Kind => ValueKinds.Map;

    public int Count => _entries?.Length ?? Source!.Members.Count;

    public (Value Key, Value Value)[] Entries => _entries ??= ReadEntries();

    /// <summary>Sorts the entries in place, and creates a map. Returns an error if a key occurs twice.</summary>
    public static Value Create((Value Key, Value Value)[] entries, StepBudget budget)
    {
        Sort(entries, budget);
        for (var i = 1; i < entries.Length; i++)
        {
            if (ValueOrder.Compare(entries[i - 1].Key, entries[i].Key, budget) == 0) return DuplicateKeyError(entries[i].Key);
        }
        return new MapValue(entries, budget);
    }

    public static ErrorValue DuplicateKeyError(Value key) =>
        new(() => $"The key '{DocumentPath.Shorten(ScalarText.Of(key))}' stands twice in a map");

    /// <summary>Returns the value for a key, or null if the map doesn't contain it.</summary>
    public Value? Find(Value key)
    {
        // The first lookups search the document node directly. Later ones use binary search on the sorted entries.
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

    public ErrorValue MissingKeyError(Value key) => new(() => $"There is no field '{DocumentPath.Shorten(ScalarText.Of(key))}'")
    {
        IsMissing = true,
        Hint = () => NearestName.Suggest(ScalarText.Of(key), Names().Order(Utf8Order.Instance)),
    };

    private IEnumerable<string> Names() =>
        (Source?.Members.Select(member => member.Name) ?? Entries.Select(entry => ScalarText.Of(entry.Key))).Select(DocumentPath.Shorten);

    private Value? Scan(string name)
    {
        // This charges for a linear search even though a large node has an index, because all versions must charge the same.
        _budget.ChargeTextScan(Source!.Members.Count * (2L + name.Length / 8));
        return Source.Find(name) is { } found ? Of(found, _budget) : null;
    }

    // The cost must not depend on the members' order, so the sort is charged in advance instead of for each comparison.
    private (Value, Value)[] ReadEntries()
    {
        var members = Source!.Members;
        _budget.ChargeElements(1L + members.Count);
        _budget.ChargeTextScan(members.Sum(member => 8L + member.Name.Length / 4) * (1 + int.Log2(members.Count)));
        var sorted = members.OrderBy(member => member.Name, Utf8Order.Instance);
        return [.. sorted.Select(member => ((Value)member.Name, Of(member.Value, _budget)))];
    }

    private static void Sort((Value Key, Value Value)[] entries, StepBudget budget) =>
        MergeSort.Sort(entries, (a, b) => ValueOrder.Compare(a.Key, b.Key, budget));
}
