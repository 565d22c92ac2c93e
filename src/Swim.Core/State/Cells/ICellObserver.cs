namespace Swim.Core.State;

/// <summary>
/// Observes the cells of one workflow. State that is derived from the cells, such as task states, implements this interface to stay current
/// as each cell changes.
/// </summary>
internal interface ICellObserver
{
    /// <summary>Called after the cell with this key has been stored or removed.</summary>
    void OnCellChanged(in CellKey key);

    /// <summary>
    /// Called when the workflow has decoded its submission. The decoded objects stay in memory until <c>WorkflowCells.DropDecodedState</c>
    /// is called.
    /// </summary>
    void OnSubmissionDecoded();

    /// <summary>Called after the workflow has been removed from its bucket, with the amount of memory that now counts as free.</summary>
    void OnRemoved(long freedBytes);
}
