namespace Swim.Core.Replication;

/// <summary>
/// Finds the difference between a local set of items (<c>mine</c>) and a remote set of which only coded symbols are known. Repair uses it
/// to identify the cells that differ between two replicas.
/// </summary>
/// <remarks>
/// The decoder subtracts the local symbols from the remote symbols, and then peels the result (section 4.1 of the paper cited in
/// <c>CodedSymbol</c>). A symbol that contains a single item reveals that item, which is then removed from all other symbols. About 1.35 to
/// 1.7 symbols per difference are enough. Decoding terminates for any input, because it never peels more items than there are symbols,
/// which is the most that a valid table can reveal.
/// </remarks>
internal sealed class SymbolDecoder(IEnumerable<ulong> mine)
{
    private readonly SymbolEncoder _localEncoder = new(mine);

    // The remote symbols minus the local symbols, and minus the items found so far.
    private readonly List<CodedSymbol> _residuals = [];

    // The sign is 1 for an item that only the remote set has, and -1 for an item that only the local set has.
    private readonly List<(ulong Item, int Sign)> _peeled = [];

    // For each item in `_peeled`, the next index of a symbol from which the item still has to be removed.
    private readonly List<SymbolWalk> _walks = [];

    // The indexes of the symbols that may contain a single item.
    private readonly Queue<int> _candidates = new();

    /// <summary>Gets the number of symbols received so far.</summary>
    public int SymbolCount => _residuals.Count;

    /// <summary>Gets a value indicating whether the whole difference is known.</summary>
    public bool IsDecoded => !IsBroken && _residuals.Count > 0 && _residuals.TrueForAll(static symbol => symbol.IsEmpty);

    /// <summary>Gets a value indicating whether the symbols can't come from any valid set. More symbols don't help then.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Gets the size of the remote set according to its first symbol, or 0 before that symbol has arrived.</summary>
    public long TheirCount { get; private set; }

    /// <summary>
    /// Gets a lower bound on the number of differing items: the items found so far, plus the imbalance between the two sides among the
    /// rest.
    /// </summary>
    public long AtLeast => _residuals.Count == 0 ? 0 : _peeled.Count + Math.Abs((long)_residuals[0].Count);

    /// <summary>Gets the items found so far that only the remote set has.</summary>
    public IEnumerable<ulong> Theirs => _peeled.Where(static peeled => peeled.Sign > 0).Select(static peeled => peeled.Item);

    /// <summary>Gets the items found so far that only the local set has.</summary>
    public IEnumerable<ulong> Mine => _peeled.Where(static peeled => peeled.Sign < 0).Select(static peeled => peeled.Item);

    /// <summary>Adds the next symbols of the remote set, and decodes as many items as possible.</summary>
    public void Add(IReadOnlyList<CodedSymbol> theirs)
    {
        if (IsBroken) return;
        var start = _residuals.Count;
        if (start == 0 && theirs.Count > 0) TheirCount = Math.Max(0, theirs[0].Count);
        var localSymbols = _localEncoder.Take(start, theirs.Count);
        for (var i = 0; i < theirs.Count; i++) _residuals.Add(theirs[i].Less(localSymbols[i]));
        for (var i = 0; i < _peeled.Count; i++) _walks[i] = RemoveFromSymbols(_walks[i], _peeled[i]);
        for (var i = start; i < _residuals.Count; i++) _candidates.Enqueue(i);
        Peel();
    }

    private void Peel()
    {
        while (_candidates.TryDequeue(out var index))
        {
            var symbol = _residuals[index];
            if (!symbol.IsPure || !MapsTo(symbol.Sum, index)) continue;
            if (_peeled.Count == _residuals.Count)
            {
                IsBroken = true;
                _candidates.Clear();
                return;
            }

            _peeled.Add((symbol.Sum, symbol.Count));
            _walks.Add(RemoveFromSymbols(new SymbolWalk(symbol.Sum), _peeled[^1]));
        }
    }

    private SymbolWalk RemoveFromSymbols(SymbolWalk walk, (ulong Item, int Sign) peeled)
    {
        for (; walk.Index < _residuals.Count; walk.Next())
        {
            var index = (int)walk.Index;
            _residuals[index] = _residuals[index].With(peeled.Item, -peeled.Sign);
            if (_residuals[index].IsPure) _candidates.Enqueue(index);
        }

        return walk;
    }

    private static bool MapsTo(ulong item, int index)
    {
        var walk = new SymbolWalk(item);
        while (walk.Index < index) walk.Next();
        return walk.Index == index;
    }
}
