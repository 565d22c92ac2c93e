using Swim.Core.Primitives;

namespace Swim.Core.Planning.Credits;

/// <summary>Whose slot a credit stands for.</summary>
/// <param name="Executor">The node.</param>
/// <param name="Epoch">Its boot counter.</param>
/// <param name="Group">A group of its workers; 0 for its own slots.</param>
internal readonly record struct SlotSource(NodeId Executor, ulong Epoch, long Group = 0);
