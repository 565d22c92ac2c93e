namespace Swim.Core.Workflows;

/// <summary>
/// A list in an expression. It either holds computed values, or wraps a <c>DocumentNode</c> and converts only the elements that are
/// accessed.
/// </summary>
internal sealed class ListValue : Value
{
    private const int CachedMax = 8;

    private readonly IReadOnlyList<Value>? _computed;
    private readonly StepBudget _budget;
    private Value?[]? _cached;

    /// <summary>Creates a computed list. The caller must already have charged the budget for the elements.</summary>
    public ListValue(IReadOnlyList<Value> items, StepBudget budget) => (_computed, _budget) = (items, budget);

    public ListValue(DocumentNode node, StepBudget budget) => (Source, _budget) = (node, budget);

    public override ValueKinds Kind => ValueKinds.List;

    public int Count => _computed?.Count ?? Source!.Items.Count;

    public Value this[int index]
    {
        get
        {
            _budget.Spend(_computed is null ? 2 : 1);
            return _computed?[index] ?? Of(Source!.Items[index], _budget);
        }
    }

    /// <summary>
    /// Builds a list, and charges for each element as it is produced. If an element is an error, that error is returned instead.
    /// </summary>
    public static Value Collect(IEnumerable<Value> items, StepBudget budget)
    {
        budget.ChargeElements(2);
        var list = new List<Value>();
        foreach (var item in items)
        {
            if (item is ErrorValue) return item;
            budget.ChargeElements(1);
            list.Add(item);
        }
        return new ListValue(list, budget);
    }

    /// <summary>
    /// Returns an element like the indexer, but caches the first few elements, so that <c>x[0]</c> in a loop is converted only once.
    /// Caching all elements might exhaust the memory.
    /// </summary>
    public Value GetCached(int index) =>
        _computed is null && index < CachedMax ? (_cached ??= new Value?[CachedMax])[index] ??= this[index] : this[index];

    public IEnumerable<Value> Items()
    {
        for (var i = 0; i < Count; i++) yield return this[i];
    }
}
