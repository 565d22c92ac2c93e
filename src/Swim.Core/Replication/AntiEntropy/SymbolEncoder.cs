namespace Swim.Core.Replication;

/// <summary>
/// Computes the coded symbols of a set on demand, for a peer's <c>SymbolDecoder</c>. The code is rateless: a longer sequence of symbols
/// starts with every shorter one. The items must be distinct, well-distributed hashes.
/// </summary>
internal sealed class SymbolEncoder
{
    private readonly ulong[] _items;
    private readonly SymbolWalk[] _walks;
    private readonly List<CodedSymbol> _symbols = [];

    /// <summary>Initializes an encoder for <paramref name="items"/>.</summary>
    public SymbolEncoder(IEnumerable<ulong> items)
    {
        _items = [.. items];
        _walks = new SymbolWalk[_items.Length];
        for (var i = 0; i < _items.Length; i++) _walks[i] = new SymbolWalk(_items[i]);
    }

    /// <summary>Gets the number of items in the set.</summary>
    public int ItemCount => _items.Length;

    /// <summary>Returns <paramref name="count"/> symbols, starting at index <paramref name="from"/>.</summary>
    public IReadOnlyList<CodedSymbol> Take(int from, int count)
    {
        Grow(from + count);
        return _symbols.GetRange(from, count);
    }

    private void Grow(int length)
    {
        if (length <= _symbols.Count) return;
        var table = new CodedSymbol[length];
        var known = _symbols.Count;
        for (var i = 0; i < _items.Length; i++)
        {
            ref var walk = ref _walks[i];
            for (; walk.Index < length; walk.Next()) table[walk.Index] = table[walk.Index].With(_items[i], 1);
        }

        _symbols.AddRange(table.AsSpan(known));
    }
}
