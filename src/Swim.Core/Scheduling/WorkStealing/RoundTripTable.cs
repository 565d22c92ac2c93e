using System.Numerics;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// The measured round-trip times from this node to the other members. Work stealing uses them to ask nearer nodes first, and to decide how
/// long to wait for a reply.
/// </summary>
internal sealed class RoundTripTable
{
    // Differences below this time are only the noise of busy machines.
    private static readonly TimeSpan NearThreshold = TimeSpan.FromMilliseconds(8);
    private readonly Dictionary<NodeId, (TimeSpan Latest, TimeSpan Before)> _samplesByNode = [];

    /// <summary>Returns the shorter of the last two round trips, or zero if none was measured.</summary>
    public TimeSpan To(NodeId node) =>
        _samplesByNode.TryGetValue(node, out var samples) && samples.Latest < samples.Before ? samples.Latest : samples.Before;

    /// <summary>Returns 0 for a near node, and one more for each doubling of the round-trip time.</summary>
    public int DistanceClassOf(NodeId node) => BitOperations.Log2((ulong)(2 * To(node).Ticks / NearThreshold.Ticks));

    /// <summary>Records a round trip. Returns true if that changes the node's distance class.</summary>
    public bool Record(NodeId node, TimeSpan roundTrip)
    {
        var before = DistanceClassOf(node);
        _samplesByNode[node] = (roundTrip, _samplesByNode.TryGetValue(node, out var samples) ? samples.Latest : roundTrip);
        return DistanceClassOf(node) != before;
    }

    public void Remove(NodeId node) => _samplesByNode.Remove(node);
}
