namespace Swim.Core.Replication.Repair;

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
public sealed class SymbolDecoder(IEnumerable<ulong> mine)
{
    private readonly SymbolEncoder _mine = new(mine);
    private readonly List<CodedSymbol> _left = [];

    // The sign is 1 for an item that only the remote set has, and -1 for an item that only the local set has.
    private readonly List<(ulong Item, int Sign)> _peeled = [];
    private readonly List<SymbolWalk> _walks = [];
    private readonly Queue<int> _pure = new();

    /// <summary>Gets the number of symbols received so far.</summary>
    public int SymbolCount => _left.Count;

    /// <summary>Gets a value indicating whether the whole difference is known.</summary>
    public bool IsDecoded => !IsBroken && _left.Count > 0 && _left.TrueForAll(static symbol => symbol.IsEmpty);

    /// <summary>Gets a value indicating whether the symbols can't come from any valid set. More symbols don't help then.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Gets the size of the remote set according to its first symbol, or 0 before that symbol has arrived.</summary>
    public long TheirCount { get; private set; }

    /// <summary>
    /// Gets a lower bound on the number of differing items: the items found so far, plus the imbalance between the two sides among the
    /// rest.
    /// </summary>
    public long AtLeast => _left.Count == 0 ? 0 : _peeled.Count + Math.Abs((long)_left[0].Count);

    /// <summary>Gets the items found so far that only the remote set has.</summary>
    public IEnumerable<ulong> Theirs => _peeled.Where(static peeled => peeled.Sign > 0).Select(static peeled => peeled.Item);

    /// <summary>Gets the items found so far that only the local set has.</summary>
    public IEnumerable<ulong> Mine => _peeled.Where(static peeled => peeled.Sign < 0).Select(static peeled => peeled.Item);

    /// <summary>Adds the next symbols of the remote set, and decodes as many items as possible.</summary>
    public void Add(IReadOnlyList<CodedSymbol> theirs)
    {
        if (IsBroken) return;
        var start = _left.Count;
        if (start == 0 && theirs.Count > 0) TheirCount = Math.Max(0, theirs[0].Count);
        var mine = _mine.Take(start, theirs.Count);
        for (var i = 0; i < theirs.Count; i++) _left.Add(theirs[i].Less(mine[i]));
        for (var i = 0; i < _peeled.Count; i++) _walks[i] = TakeOut(_walks[i], _peeled[i]);
        for (var i = start; i < _left.Count; i++) _pure.Enqueue(i);
        Peel();
    }

    private void Peel()
    {
        while (_pure.TryDequeue(out var index))
        {
            var symbol = _left[index];
            if (!symbol.IsPure || !MapsTo(symbol.Sum, index)) continue;
            if (_peeled.Count == _left.Count)
            {
                IsBroken = true;
                _pure.Clear();
                return;
            }

            _peeled.Add((symbol.Sum, symbol.Count));
            _walks.Add(TakeOut(new SymbolWalk(symbol.Sum), _peeled[^1]));
        }
    }

    private SymbolWalk TakeOut(SymbolWalk walk, (ulong Item, int Sign) peeled)
    {
        for (; walk.Index < _left.Count; walk.Next())
        {
            var index = (int)walk.Index;
            _left[index] = _left[index].With(peeled.Item, -peeled.Sign);
            if (_left[index].IsPure) _pure.Enqueue(index);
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
