namespace Swim.Core.Cells;

/// <summary>
/// How full a node is. Each level adds to the measures of the lower ones, and no level prevents cancelling, deleting or archiving.
/// </summary>
internal enum MemoryPressure
{
    None,
    Low, // Reports its usage to the nodes that write to it.
    Moderate, // Archives workflows soon after they finish.
    High, // Archives smaller batches, and repair waits for that.
    Full, // Evicts caches, and rejects new workflows.
    Throttled, // Runs one workflow at a time.
    Severe, // Stores nothing large, except for the workflow that runs.
    Critical, // Drops that exception, and stops copying new workflows.
    Exhausted, // Discards even the new workflows that repair has already requested.
}
