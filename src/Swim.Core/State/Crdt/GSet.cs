namespace Swim.Core.State;

/// <summary>
/// A grow-only set CRDT (Shapiro et al. 2011, section 3.3.1), as a view of a workflow's cells of one kind. Each cell's subkey is an
/// element. It stores facts that never stop being true, such as finished attempts and the chunks of large values.
/// </summary>
/// <remarks>
/// Merge rule: the result is the union of both sets. If both contain an element, the greater cell in the order of <c>LwwRegister</c> stays,
/// so that all replicas store the same bytes.
/// <para>Union obeys these laws, so replicas that have received the same cells are equal:</para>
/// <list type="bullet">
/// <item>Commutativity: the order in which cells arrive doesn't matter.</item>
/// <item>Associativity: it doesn't matter how cells are grouped into messages.</item>
/// <item>Idempotence: merging a cell again changes nothing.</item>
/// <item>Monotonicity: a merge never removes an element.</item>
/// </list>
/// </remarks>
internal readonly struct GSet(CellList cells, CellKind kind)
{
    /// <summary>Returns true if the element has been added.</summary>
    public bool Contains(Subkey element) => cells.Locate(kind, element).IsFound;

    /// <summary>Returns the elements from <paramref name="first"/> on, in ascending order.</summary>
    public IEnumerable<Cell> From(Subkey first) => cells.MayHave(kind) ? cells.From(kind, first) : [];

    /// <summary>
    /// Returns the change that adding the element would make, or null if the set already has an equal or greater cell for it.
    /// </summary>
    public CellChange? Merge(Cell element) => new LwwRegister(cells, kind, element.Key.Subkey).Merge(element);
}
