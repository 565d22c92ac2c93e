using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Tells the receiver that the sender rejects these workflows as already deleted. They were submitted before the bucket's low-water mark,
/// up to which the sender has seen every submission, yet the sender doesn't have them.
/// </summary>
internal sealed record WorkflowsRefused(int Bucket, IReadOnlyList<WorkflowId> Workflows) : PeerMessage
{
    /// <summary>The maximum number of workflows in one message.</summary>
    public const int CountMax = 4_096;

    /// <summary>
    /// A digest of the cluster origins that the sender knows (see <c>OriginWriter</c>).
    /// </summary>
    internal ulong Origins { get; init; }
}
