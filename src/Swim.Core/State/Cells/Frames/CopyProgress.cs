using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Tracks a bucket that this node is copying page by page from another node. The bucket adopts the sender's causal context only with the
/// last page, so this record tells which workflows are complete and can be archived earlier. It isn't persisted. See
/// docs/internals/history.md.
/// </summary>
/// <param name="Sender">The node that sends the pages.</param>
/// <param name="RemoteContext">The sender's causal context (the writes that it had seen) as of the latest page.</param>
/// <param name="LastWorkflow">The last workflow in the pages received so far.</param>
/// <param name="PrefetchedWorkflow">The workflow that is being fetched out of order, ahead of the pages, or null.</param>
internal sealed record CopyProgress(NodeId Sender, DotContext RemoteContext, WorkflowId LastWorkflow, WorkflowId? PrefetchedWorkflow)
{
    /// <summary>When a page first arrived that couldn't be merged yet, or null if no page is blocked.</summary>
    public long? BlockedSinceTicks { get; init; }

    /// <summary>Returns true if the next page may contain more cells of the workflow.</summary>
    public bool MayBeIncomplete(WorkflowId workflow) => workflow == LastWorkflow || workflow == PrefetchedWorkflow;
}
