namespace Swim.Core.State;

/// <summary>
/// Describes how merging a cell would change its workflow. A CRDT's <c>Merge</c> method only computes this value, and <c>Bucket</c> applies
/// it.
/// </summary>
/// <param name="Position">The position at which the new cell is stored.</param>
/// <param name="Replaced">The cell that was stored under the same key, or null if the key is new.</param>
/// <param name="Removed">A set element that the merge evicts, or null. If it is the merged cell itself, that cell isn't stored.</param>
internal readonly record struct CellChange(CellPosition Position, Cell? Replaced, Cell? Removed = null);
