using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the response of <c>GetRtt</c>: the round-trip times between members, as one node knows them. Each node has a network coordinate
/// (Vivaldi), and the distance between two coordinates estimates their round-trip time.
/// </summary>
/// <param name="self">The node whose knowledge is used.</param>
/// <param name="localCoordinate">That node's coordinate.</param>
/// <param name="peers">The coordinates of the other members, and the round-trip times that the node has measured to them.</param>
/// <param name="now">The time at which this data was read.</param>
internal sealed class RttMapping(NodeId self, Coordinate localCoordinate, IReadOnlyDictionary<NodeId, PeerDistance> peers, Now now)
{
    /// <summary>Returns the round-trip time between two members, which may be the same member. Unknown times are -1.</summary>
    public MemberRtt ToProto(MemberRecord from, MemberRecord to)
    {
        var (first, second) = (CoordinateOf(from.Id), CoordinateOf(to.Id));
        var measured = FindMeasurement(from.Id, to.Id);
        return new MemberRtt
        {
            FromNodeId = from.Id.ToString(),
            FromName = from.Meta.Name,
            NodeId = to.Id.ToString(),
            Name = to.Meta.Name,
            State = ProtoMapping.ToProto(to.State),
            Zone = to.Meta.Zone,
            EstimateUs = from.Id == to.Id ? 0 : first is null || second is null ? -1 : (long)first.DistanceTo(second).TotalMicroseconds,
            ErrorPercent = from.Id == to.Id || first is null || second is null
                ? 0
                : (int)Math.Ceiling(100 * Math.Max(first.Error, second.Error)),
            MeasuredUs = measured is null ? -1 : (long)measured.Latest.TotalMicroseconds,
            MeasuredAgoMs = measured is null ? -1 : (long)now.Since(measured.MeasuredTicks).TotalMilliseconds,
        };
    }

    private Coordinate? CoordinateOf(NodeId id) => id == self ? localCoordinate : peers.GetValueOrDefault(id)?.Coordinate;

    private PeerDistance? FindMeasurement(NodeId first, NodeId second) =>
        first == self ? peers.GetValueOrDefault(second) : second == self ? peers.GetValueOrDefault(first) : null;
}
