using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// Who waits for which workflow. An acknowledgement concerns a bucket, and finding its waiters costs nothing for the workflows in it
/// that nobody waits for.
/// </summary>
internal sealed class WaitsByWorkflow<T>
{
    private readonly Dictionary<WorkflowId, List<T>> _waits = [];
    private readonly Dictionary<int, HashSet<WorkflowId>> _byBucket = [];

    /// <summary>How many workflows are waited for.</summary>
    public int Count => _waits.Count;

    /// <summary>Null where nobody waits.</summary>
    public List<T>? Of(WorkflowId workflow) => _waits.GetValueOrDefault(workflow);

    /// <summary>The workflows that are waited for, ascending; a copy.</summary>
    public List<WorkflowId> All() => Ascending(_waits.Keys);

    /// <summary>Those of one bucket.</summary>
    public List<WorkflowId> InBucket(int bucket) => _byBucket.TryGetValue(bucket, out var workflows) ? Ascending(workflows) : [];

    public void Add(WorkflowId workflow, T wait)
    {
        if (_waits.TryGetValue(workflow, out var waits))
        {
            waits.Add(wait);
            return;
        }

        _waits[workflow] = [wait];
        var bucket = Buckets.BucketOf(workflow.Place);
        if (!_byBucket.TryGetValue(bucket, out var workflows)) _byBucket[bucket] = workflows = [];
        workflows.Add(workflow);
    }

    /// <summary>Nobody waits for it any more.</summary>
    public void Remove(WorkflowId workflow)
    {
        if (_waits.Remove(workflow)) _byBucket[Buckets.BucketOf(workflow.Place)].Remove(workflow);
    }

    private static List<WorkflowId> Ascending(IEnumerable<WorkflowId> workflows)
    {
        var sorted = workflows.ToList();
        sorted.Sort();
        return sorted;
    }
}
