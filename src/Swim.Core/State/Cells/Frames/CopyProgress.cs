using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// Tracks a bucket that this node is copying page by page from another node. The bucket adopts the sender's causal context only with the
/// last page, so this record tells which workflows are complete and can be archived earlier. It isn't persisted. See
/// docs/internals/history.md.
/// </summary>
/// <param name="From">The node that sends the pages.</param>
/// <param name="Theirs">The sender's causal context (the writes that it had seen) as of the latest page.</param>
/// <param name="Last">The last workflow in the pages received so far.</param>
/// <param name="Ahead">The workflow that is being fetched out of order, ahead of the pages, or null.</param>
internal sealed record CopyProgress(NodeId From, DotContext Theirs, WorkflowId Last, WorkflowId? Ahead)
{
    /// <summary>When the next page first arrived without being merged, or null if no page is blocked.</summary>
    public long? HeldUpSinceTicks { get; init; }

    /// <summary>Returns true if the next page may contain more cells of the workflow.</summary>
    public bool MayGrow(WorkflowId workflow) => workflow == Last || workflow == Ahead;
}
