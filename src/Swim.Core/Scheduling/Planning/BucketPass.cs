using Swim.Core.Primitives;

namespace Swim.Core.Planning;

/// <summary>A walk through the open workflows of some buckets, which can stop anywhere and go on in a later turn.</summary>
internal sealed class BucketPass
{
    private readonly Queue<int> _buckets = [];
    private readonly BucketSet _queued = new();
    private WorkflowId? _next;

    public bool IsUnderWay => _next is not null || _buckets.Count > 0;

    /// <summary>A bucket that is being walked is walked once more, after the others.</summary>
    public void Add(int bucket)
    {
        if (_queued.Contains(bucket)) return;
        _queued.Add(bucket);
        _buckets.Enqueue(bucket);
    }

    /// <summary>Goes on until <paramref name="tryTake"/> refuses a workflow, which is then the first of the next call.</summary>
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
