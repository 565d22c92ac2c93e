using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>Identifies the slots to which a credit (a promised free slot) belongs.</summary>
/// <param name="Executor">The node that granted the credit.</param>
/// <param name="Epoch">That node's epoch. Its credits become invalid when it restarts.</param>
/// <param name="Group">The number of a worker group on that node, or 0 for the node's own slots.</param>
internal readonly record struct SlotSource(NodeId Executor, ulong Epoch, long Group = 0);
