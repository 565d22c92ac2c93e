using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Describes one writer's writes to one workflow. It lets a node check whether another replica has the whole workflow, without examining
/// each cell.
/// </summary>
/// <param name="Writer">The writer ID.</param>
/// <param name="Seq">The sequence number of the writer's last write to the workflow.</param>
/// <param name="Node">The node that uses the writer ID. Its disk had the write before any other node received it.</param>
/// <param name="Version">The <see cref="Bucket.Version"/> at which the latest of the writer's cells arrived on this node.</param>
internal readonly record struct LastWrite(ulong Writer, ulong Seq, NodeId Node, long Version)
{
    /// <summary>The sequence number of the writer's first write to the workflow.</summary>
    public ulong FirstSeq { get; init; } = Seq;

    public WriteRange Range => new(FirstSeq, Seq);
}
