namespace Swim.Core.State;

/// <summary>
/// Tracks the workflows whose payloads a backup or checkpoint still refers to while it writes them. Archiving or deleting such a workflow
/// frees no memory, so its size stays accounted until its last pin is released.
/// </summary>
internal sealed class PinnedPayloads(StoreResources resources)
{
    // `RetainedBytes` is 0 until the workflow leaves its bucket.
    private readonly Dictionary<WorkflowCells, (int Count, long RetainedBytes)> _pinByWorkflow = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// Pins and returns a bucket's unarchived workflows. If they use less than <paramref name="minBytes"/> in total, they aren't worth
    /// tracking, and the list is empty.
    /// </summary>
    public List<WorkflowCells> Pin(Bucket bucket, long minBytes)
    {
        var unarchived = bucket.Workflows.Where(workflow => !bucket.IsLoaded(workflow.Id.Place));
        if (unarchived.Sum(static workflow => workflow.MemoryBytes) < minBytes) return [];
        var pinned = unarchived.ToList();
        foreach (var workflow in pinned) _pinByWorkflow[workflow] = (_pinByWorkflow.GetValueOrDefault(workflow).Count + 1, 0);
        return pinned;
    }

    /// <summary>Unpins the workflows that <c>Pin</c> returned, and clears the list.</summary>
    public void Unpin(List<WorkflowCells> pinned)
    {
        foreach (var workflow in pinned)
        {
            _pinByWorkflow.Remove(workflow, out var pin);
            if (pin.Count > 1) _pinByWorkflow[workflow] = pin with { Count = pin.Count - 1 };
            else resources.ChargeTransient(-pin.RetainedBytes);
        }

        pinned.Clear();
    }

    /// <summary>Takes over the memory accounting of a pinned workflow that is about to leave its bucket.</summary>
    public void OnRemoved(WorkflowCells workflow)
    {
        if (!_pinByWorkflow.TryGetValue(workflow, out var pin)) return;
        _pinByWorkflow[workflow] = pin with { RetainedBytes = pin.RetainedBytes + workflow.MemoryBytes };
        resources.ChargeTransient(workflow.MemoryBytes);
    }
}
