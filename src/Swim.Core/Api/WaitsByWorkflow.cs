using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Who waits for which workflow. An acknowledgement concerns a bucket, and finding its waiters costs nothing for the workflows in it
/// that nobody waits for.
/// </summary>
internal sealed class WaitsByWorkflow<T>
{
    private readonly Dictionary<WorkflowId, List<T>> _waits = [];
    private readonly SortedSet<WorkflowId> _ordered = [];

    /// <summary>How many workflows are waited for.</summary>
    public int Count => _waits.Count;

    /// <summary>Null where nobody waits.</summary>
    public List<T>? Of(WorkflowId workflow) => _waits.GetValueOrDefault(workflow);

    /// <summary>The workflows that are waited for, ascending; a copy.</summary>
    public List<WorkflowId> All() => [.. _ordered];

    /// <summary>Those of one bucket.</summary>
    public List<WorkflowId> InBucket(int bucket) => [.. _ordered.InBucket(bucket)];

    public void Add(WorkflowId workflow, T wait)
    {
        if (_ordered.Add(workflow)) _waits[workflow] = [];
        _waits[workflow].Add(wait);
    }

    /// <summary>Nobody waits for it any more.</summary>
    public void Remove(WorkflowId workflow)
    {
        _waits.Remove(workflow);
        _ordered.Remove(workflow);
    }
}
