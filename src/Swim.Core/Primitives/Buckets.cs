using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Divides the space of workflow IDs into a fixed number of buckets, which are the unit of ownership, replication and repair. The number
/// never changes in the life of a cluster, and adding a node moves whole buckets (Dynamo, DeCandia et al. 2007, section 6.2, strategy 3).
/// </summary>
internal static class Buckets
{
    /// <summary>The number of buckets for workflows, which the Dynamo paper calls Q.</summary>
    public const int Count = 4096;

    /// <summary>
    /// The number of the system bucket, which follows the other buckets and holds cluster-wide state. Every member stores it, but only its
    /// home owners write to it.
    /// </summary>
    public const int System = Count;

    /// <summary>The number of buckets including the system bucket. Every bucket number is less than this value.</summary>
    public const int CountOfAll = Count + 1;

    /// <summary>The number of high bits of a hash that select the bucket, which is the base-2 logarithm of <see cref="Count"/>.</summary>
    internal const int Bits = 12;

    /// <summary>
    /// Returns the bucket of a workflow, which is the 12 high bits of <paramref name="workflowKeyHash"/>, the first half of the workflow's
    /// ID. IDs therefore sort by bucket.
    /// </summary>
    public static int BucketOf(ulong workflowKeyHash) => (int)(workflowKeyHash >> (64 - Bits));

    /// <summary>
    /// Returns a placement hash (the first half of a workflow ID) in the same bucket as <paramref name="place"/>. Its other bits come from
    /// <paramref name="hash"/>.
    /// </summary>
    internal static ulong InSameBucket(ulong place, ulong hash) => (place & ~(ulong.MaxValue >> Bits)) | (hash & (ulong.MaxValue >> Bits));

    /// <summary>
    /// Returns a bucket's position on the hash ring, which is the lowest hash that belongs to it. The system bucket has the same position
    /// as bucket 0.
    /// </summary>
    internal static ulong PositionOf(int bucket) => (ulong)(bucket % Count) << (64 - Bits);

    /// <summary>Reads a bucket number. Throws <see cref="MessagePackSerializationException"/> if it is out of range.</summary>
    internal static int Read(ref MessagePackReader reader) => reader.ReadInt32() is >= 0 and < CountOfAll and var bucket
        ? bucket
        : throw new MessagePackSerializationException("No bucket has this number.");

    /// <summary>Returns a view of the set that contains the workflows of one bucket.</summary>
    internal static IEnumerable<WorkflowId> InBucket(this SortedSet<WorkflowId> workflows, int bucket)
    {
        if (workflows.Count == 0 || bucket >= Count) return [];
        var first = (ulong)bucket << (64 - Bits);
        return workflows.GetViewBetween(new WorkflowId(first, 0), new WorkflowId(first | (ulong.MaxValue >> Bits), ulong.MaxValue));
    }
}
