using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// A multimap from workflows to the commands that wait for them, with a second index by bucket. A replication acknowledgment refers to a
/// whole bucket, and the index finds that bucket's waiting commands without visiting its other workflows.
/// </summary>
internal sealed class WaitsByWorkflow<T>
{
    private readonly Dictionary<WorkflowId, List<T>> _waits = [];
    private readonly Dictionary<int, HashSet<WorkflowId>> _byBucket = [];

    /// <summary>The number of workflows that have waits.</summary>
    public int Count => _waits.Count;

    /// <summary>Returns the workflow's waits, or null if there are none.</summary>
    public List<T>? Of(WorkflowId workflow) => _waits.GetValueOrDefault(workflow);

    /// <summary>Returns a sorted copy of the IDs of all workflows that have waits.</summary>
    public List<WorkflowId> All() => Ascending(_waits.Keys);

    /// <summary>Returns a sorted copy of the IDs of a bucket's workflows that have waits.</summary>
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

    /// <summary>Removes all waits of the workflow.</summary>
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
