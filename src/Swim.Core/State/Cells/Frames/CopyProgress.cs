using Swim.Core.Crdt;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// How far the pages of a bucket have come. Their context is learned only with the last, so this tells what may be sealed before. It is
/// kept in memory only. Design: docs/internals/history.md.
/// </summary>
/// <param name="From">Who sends them.</param>
/// <param name="Theirs">What that node had seen at the latest page.</param>
/// <param name="Last">The workflow with which the pages end so far.</param>
/// <param name="Ahead">The workflow that is being fetched ahead of them, or null.</param>
internal sealed record CopyProgress(NodeId From, DotContext Theirs, WorkflowId Last, WorkflowId? Ahead)
{
    /// <summary>Since when the next page has been coming without being merged; null where it has not come.</summary>
    public long? HeldUpSinceTicks { get; init; }

    /// <summary>True where the next page may have more of the workflow.</summary>
    public bool MayGrow(WorkflowId workflow) => workflow == Last || workflow == Ahead;
}
