using System.Numerics;
using Swim.Core.Primitives;

namespace Swim.Core.Planning.Credits;

/// <summary>The round-trip times from this node to the others.</summary>
internal sealed class Distances
{
    // Below this, differences are the noise of busy machines.
    private static readonly TimeSpan Near = TimeSpan.FromMilliseconds(8);
    private readonly Dictionary<NodeId, (TimeSpan Latest, TimeSpan Before)> _measured = [];

    /// <summary>The shorter of the last two; zero until there is one.</summary>
    public TimeSpan To(NodeId node) => _measured.TryGetValue(node, out var two) && two.Latest < two.Before ? two.Latest : two.Before;

    /// <summary>0 for near nodes, and one more for each doubling.</summary>
    public int StepOf(NodeId node) => BitOperations.Log2((ulong)(2 * To(node).Ticks / Near.Ticks));

    /// <summary>True where that changes the node's step.</summary>
    public bool Note(NodeId node, TimeSpan took)
    {
        var before = StepOf(node);
        _measured[node] = (took, _measured.TryGetValue(node, out var two) ? two.Latest : took);
        return StepOf(node) != before;
    }

    public void Forget(NodeId node) => _measured.Remove(node);
}
