using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>Collects the workflows whose cells have changed, until the core takes them for further processing.</summary>
internal sealed class ChangedWorkflows
{
    private const int ReusedSetCountMax = 1_024;
    private HashSet<WorkflowId> _changed = [];

    // The workflow that was added last, which saves a lookup for consecutive cells. It is valid only while the set isn't empty.
    private WorkflowId _lastAdded;

    public bool IsEmpty => _changed.Count == 0;

    /// <summary>Records that a cell of the workflow has changed.</summary>
    public void Add(WorkflowId workflow)
    {
        if (_lastAdded == workflow && _changed.Count > 0) return;
        _changed.Add(_lastAdded = workflow);
    }

    /// <summary>Moves all collected workflows to the list, in no particular order.</summary>
    public void DrainTo(List<WorkflowId> destination)
    {
        destination.AddRange(_changed);
        // Clearing takes time in proportion to the set's capacity, so a large set is replaced.
        if (_changed.Count > ReusedSetCountMax) _changed = [];
        else _changed.Clear();
    }

    /// <summary>Removes the workflows of a bucket that has been dropped.</summary>
    public void RemoveBucket(int bucket)
    {
        _changed.RemoveWhere(workflow => Buckets.BucketOf(workflow.Place) == bucket);
        _lastAdded = default;
    }
}
