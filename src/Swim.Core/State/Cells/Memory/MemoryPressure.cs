namespace Swim.Core.State;

/// <summary>
/// Describes how full a node's memory is. Each level adds its measures to those of the lower levels, and no level prevents cancelling,
/// deleting or archiving. <c>MemoryShares</c> defines the thresholds.
/// </summary>
internal enum MemoryPressure
{
    None,
    Low, // The node reports its usage to the nodes that write to it.
    Moderate, // The node archives workflows soon after they finish.
    High, // The node archives smaller batches, and repair waits for archiving.
    Full, // The node evicts caches, and rejects new workflows.
    Throttled, // The node runs one workflow at a time.
    Severe, // The node stores no large values, except for the one workflow that runs.
    Critical, // The node stores no large values even for that workflow, and stops copying new workflows.
    Exhausted, // The node discards even the new workflows that repair has already requested.
}
