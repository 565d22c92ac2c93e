using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>
/// Reports that this node can't hand off buckets that it no longer owns, because one of their home owners is down. It is repeated once a
/// minute.
/// </summary>
/// <param name="For">The owner that is down.</param>
/// <param name="Buckets">The number of buckets that wait for that owner.</param>
internal sealed record HandoffWaits(NodeId For, int Buckets) : Notice;

/// <summary>A snapshot of this node's progress in handing off the buckets that it stores but no longer owns.</summary>
/// <param name="Left">The number of buckets that are still to be handed off, as of the last tick.</param>
/// <param name="Waiting">The number of those buckets that wait for each home owner that is down.</param>
/// <param name="Dropped">The number of buckets that were handed off and dropped since the node started.</param>
internal sealed record HandoffLook(int Left, IReadOnlyDictionary<NodeId, int> Waiting, long Dropped);
