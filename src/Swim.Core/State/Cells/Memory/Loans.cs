namespace Swim.Core.Cells;

/// <summary>
/// Tracks the workflows whose payloads a backup or checkpoint still refers to while it writes them. Archiving or deleting such a workflow
/// frees no memory, so its size stays accounted until its last pin is released.
/// </summary>
internal sealed class Loans(Commons commons)
{
    // `RetainedBytes` is 0 until the workflow leaves its bucket.
    private readonly Dictionary<WorkflowCells, (int Count, long KeptBytes)> _lent = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// Pins and returns a bucket's unarchived workflows. If they use less than <paramref name="leastBytes"/> in total, they aren't worth
    /// tracking, and the list is empty.
    /// </summary>
    public List<WorkflowCells> Lend(Bucket bucket, long leastBytes)
    {
        var unsealed = bucket.Workflows.Where(workflow => !bucket.IsLoaded(workflow.Id.Place));
        if (unsealed.Sum(static workflow => workflow.HeldBytes) < leastBytes) return [];
        var loan = unsealed.ToList();
        foreach (var workflow in loan) _lent[workflow] = (_lent.GetValueOrDefault(workflow).Count + 1, 0);
        return loan;
    }

    /// <summary>Unpins the workflows that <c>Pin</c> returned, and clears the list.</summary>
    public void End(List<WorkflowCells> loan)
    {
        foreach (var workflow in loan)
        {
            _lent.Remove(workflow, out var lent);
            if (lent.Count > 1) _lent[workflow] = lent with { Count = lent.Count - 1 };
            else commons.HoldOutside(-lent.KeptBytes);
        }

        loan.Clear();
    }

    /// <summary>Takes over the memory accounting of a pinned workflow that is about to leave its bucket.</summary>
    public void OnTaken(WorkflowCells workflow)
    {
        if (!_lent.TryGetValue(workflow, out var lent)) return;
        _lent[workflow] = lent with { KeptBytes = lent.KeptBytes + workflow.HeldBytes };
        commons.HoldOutside(workflow.HeldBytes);
    }
}
