using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// An observed-remove set CRDT (Shapiro et al. 2011, section 3.3.5), as a view of the results of one task. A task has several results if it
/// ran more than once, for example on both sides of a partition. Each result is tagged with its dot (the unique ID of its write), so equal
/// results of two attempts are two elements.
/// </summary>
/// <remarks>
/// Merge rule: the result is the union by tag. A replica then removes a tag once it has observed <see cref="ResultValue.PerTaskMax"/> tags
/// that rank before it. Unlike in the paper, removals are neither sent nor stored. Every replica that observes the same additions derives
/// the same removals, even if a removed element arrives again.
/// <para>The set obeys these laws:</para>
/// <list type="bullet">
/// <item>Commutativity and associativity: the set holds the best-ranked of all results received, in whichever order and grouping they
/// arrived.</item>
/// <item>Idempotence: merging a result again changes nothing.</item>
/// <item>Observed removal: a removal affects one observed tag, and never a concurrent addition of the same value.</item>
/// </list>
/// </remarks>
internal readonly struct OrSet(CellList cells, int task)
{
    /// <summary>The elements, in ascending order of their tags.</summary>
    public IEnumerable<Cell> Elements => AllResults.From(new Subkey((ulong)task)).TakeWhile(IsElement);

    private GSet AllResults => new(cells, CellKind.Result);

    /// <summary>Returns the element with that tag, or null.</summary>
    public Cell? Find(Dot tag) => cells.At(cells.Locate(CellKind.Result, CellPayloads.ResultKey(task, tag)));

    /// <summary>Returns the change that adding the result would make, or null if the result is already stored.</summary>
    public CellChange? Merge(Cell result)
    {
        var change = AllResults.Merge(result);
        if (change is not { Replaced: null } added || IsOnlyResult(added.Position)) return change;
        var observed = Elements.Append(result).ToList();
        if (Assertions.Enabled)
            Assertions.Check(observed.Count <= ResultValue.PerTaskMax + 1, "a task never stores more results than the limit");
        return observed.Count <= ResultValue.PerTaskMax ? added : added with { Removed = observed.Max(ResultOrder.WinnerFirst) };
    }

    // A fast path, because nearly all tasks have only one result.
    private bool IsOnlyResult(CellPosition position) => !IsElement(cells.Before(position)) && !IsElement(cells.Next(position));

    private bool IsElement(Cell? cell) => cell is { Key.Kind: CellKind.Result } && cell.Key.Subkey.A == (ulong)task;
}
