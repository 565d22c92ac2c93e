using Swim.Core.Primitives;

namespace Swim.Core.Planning;

/// <summary>
/// Iterates over the open workflows of a set of buckets. The scan can stop at any workflow and resume in a later turn, so that a large
/// backlog doesn't block the state loop. <c>OpenWorkflowScanner</c> uses it.
/// </summary>
internal sealed class BucketPass
{
    private readonly Queue<int> _buckets = [];
    private readonly BucketSet _queued = new();
    private WorkflowId? _next;

    public bool IsUnderWay => _next is not null || _buckets.Count > 0;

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
    public void GoOn(PagedSet<WorkflowId> open, Func<WorkflowId, bool> tryTake)
    {
        while (IsUnderWay)
        {
            var first = _next ?? BeginBucket();
            foreach (var id in open.From(first))
            {
                if (Buckets.BucketOf(id.Place) != Buckets.BucketOf(first.Place)) break;
                _next = id;
                if (!tryTake(id)) return;
            }

            _next = null;
        }
    }

    private WorkflowId BeginBucket()
    {
        var bucket = _buckets.Dequeue();
        _queued.Remove(bucket);
        return new WorkflowId(Buckets.PositionOf(bucket), 0);
    }
}
