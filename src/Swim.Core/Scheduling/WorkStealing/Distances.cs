using System.Numerics;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Credits;

/// <summary>
/// The measured round-trip times from this node to the other members. Work stealing uses them to ask nearer nodes first, and to decide how
/// long to wait for a reply.
/// </summary>
internal sealed class Distances
{
    // Differences below this time are only the noise of busy machines.
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(8);
    private readonly Dictionary<NodeId, (TimeSpan Latest, TimeSpan Before)> _measured = [];

    /// <summary>Returns the shorter of the last two round trips, or zero if none was measured.</summary>
    public TimeSpan To(NodeId node) => _measured.TryGetValue(node, out var two) && two.Latest < two.Before ? two.Latest : two.Before;

    /// <summary>Returns 0 for a near node, and one more for each doubling of the round-trip time.</summary>
    public int StepOf(NodeId node) => BitOperations.Log2((ulong)(2 * To(node).Ticks / Near.Ticks));

    /// <summary>Records a round trip. Returns true if that changes the node's distance class.</summary>
    public bool Note(NodeId node, TimeSpan took)
    {
        var before = StepOf(node);
        _measured[node] = (took, _measured.TryGetValue(node, out var two) ? two.Latest : took);
        return StepOf(node) != before;
    }

    public void Forget(NodeId node) => _measured.Remove(node);
}
