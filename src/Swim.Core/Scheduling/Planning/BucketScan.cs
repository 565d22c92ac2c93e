using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Iterates over the open workflows of a set of buckets. The scan can stop at any workflow and resume in a later turn, so that a large
/// backlog doesn't block the state loop. <c>OpenWorkflowScanner</c> uses it.
/// </summary>
internal sealed class BucketScan
{
    private readonly Queue<int> _buckets = [];
    private readonly BucketSet _queued = new();

    // The first workflow to visit in the next step, or null between two buckets. A workflow ID starts with its placement hash (`Place`), so
    // the workflows of a bucket are adjacent in the set.
    private WorkflowId? _resumeAt;

    public bool IsInProgress => _resumeAt is not null || _buckets.Count > 0;

    /// <summary>Queues a bucket. A bucket that is currently being scanned is scanned again after the others.</summary>
    public void Add(int bucket)
    {
        if (_queued.Contains(bucket)) return;
        _queued.Add(bucket);
        _buckets.Enqueue(bucket);
    }

    /// <summary>
    /// Continues the scan until <paramref name="tryTake"/> returns false. The next call starts with the workflow that was declined.
    /// </summary>
    public void Continue(PagedSet<WorkflowId> openWorkflows, Func<WorkflowId, bool> tryTake)
    {
        while (IsInProgress)
        {
            var first = _resumeAt ?? BeginBucket();
            foreach (var id in openWorkflows.From(first))
            {
                if (Buckets.BucketOf(id.Place) != Buckets.BucketOf(first.Place)) break;
                _resumeAt = id;
                if (!tryTake(id)) return;
            }

            _resumeAt = null;
        }
    }

    private WorkflowId BeginBucket()
    {
        var bucket = _buckets.Dequeue();
        _queued.Remove(bucket);
        return new WorkflowId(Buckets.PositionOf(bucket), 0);
    }
}
