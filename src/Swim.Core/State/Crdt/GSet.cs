namespace Swim.Core.Cells;

/// <summary>
/// The cells of one kind, as a grow-only set (Shapiro et al. 2011 section 3.3.1): the subkey is the element, and merge is union.
/// </summary>
internal readonly struct GSet(CellList cells, CellKind kind)
{
    /// <summary>True when the element was added.</summary>
    public bool Contains(Subkey element) => cells.Locate(kind, element).IsFound;

    /// <summary>The elements from <paramref name="first"/> on, ascending.</summary>
    public IEnumerable<Cell> From(Subkey first) => cells.MayHave(kind) ? Walk(first) : [];

    /// <summary>What an add changes. Of two adds of one element the later stays, so that replicas have the same bytes.</summary>
    public CellChange? Merge(Cell element) => new LwwRegister(cells, kind, element.Key.Subkey).Merge(element);

    private IEnumerable<Cell> Walk(Subkey first)
    {
        var own = kind;
        return cells.From(cells.Locate(kind, first)).TakeWhile(cell => cell.Key.Kind == own);
    }
}
