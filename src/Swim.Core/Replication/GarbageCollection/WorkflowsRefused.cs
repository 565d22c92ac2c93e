using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Collection;

/// <summary>The sender, who knows all of that bucket that was submitted before its floor, does not know these and does not take them.</summary>
public sealed record WorkflowsRefused(int Bucket, IReadOnlyList<WorkflowId> Workflows) : PeerMessage
{
    /// <summary>Most workflows in one message.</summary>
    public const int CountMax = 4_096;

    /// <summary>A digest of the origins that the sender knows; zero from a node of an earlier release.</summary>
    internal ulong Origins { get; init; }
}
