using Swim.Core.Contract;

namespace Swim.Core.Replication;

/// <summary>
/// Tells the receiver that the sender has removed these superseded writer IDs from its causal context of the bucket, and won't learn them
/// again. The receiver may remove them too, unless one of its cells refers to them.
/// </summary>
/// <param name="Bucket">The number of the bucket.</param>
/// <param name="Writers">The retired IDs, in ascending order.</param>
/// <param name="Nexts">For each retired ID, the next ID of the same node, which superseded it.</param>
internal sealed record WritersRetired(int Bucket, IReadOnlyList<ulong> Writers, IReadOnlyList<ulong> Nexts) : PeerMessage
{
    /// <summary>The maximum number of IDs in one message. Any further IDs are reported in the next exchange.</summary>
    public const int CountMax = 256;
}
