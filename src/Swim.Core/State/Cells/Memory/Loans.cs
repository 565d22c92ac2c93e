namespace Swim.Core.Cells;

/// <summary>
/// The workflows whose payloads a backup or a checkpoint shares while it writes them out. One that is sealed or deleted meanwhile frees no
/// memory, so it goes on counting until its last loan has ended.
/// </summary>
internal sealed class Loans(Commons commons)
{
    private readonly Dictionary<WorkflowCells, (int Count, long KeptBytes)> _lent = new(ReferenceEqualityComparer.Instance);

    /// <summary>Lends the unsealed workflows of a bucket, unless they take less than <paramref name="leastBytes"/> together.</summary>
    public List<WorkflowCells> Lend(Bucket bucket, long leastBytes)
    {
        var unsealed = bucket.Workflows.Where(workflow => !bucket.IsLoaded(workflow.Id.Place));
        if (unsealed.Sum(static workflow => workflow.HeldBytes) < leastBytes) return [];
        var loan = unsealed.ToList();
        foreach (var workflow in loan) _lent[workflow] = (_lent.GetValueOrDefault(workflow).Count + 1, 0);
        return loan;
    }

    /// <summary>Ends a loan and empties it.</summary>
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

    /// <summary>The workflow is about to leave its bucket.</summary>
    public void OnTaken(WorkflowCells workflow)
    {
        if (!_lent.TryGetValue(workflow, out var lent)) return;
        _lent[workflow] = lent with { KeptBytes = lent.KeptBytes + workflow.HeldBytes };
        commons.HoldOutside(workflow.HeldBytes);
    }
}
