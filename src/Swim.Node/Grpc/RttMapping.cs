using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the response of <c>GetRtt</c>: the round-trip times between members, as one node knows them. Each node has a network coordinate
/// (Vivaldi), and the distance between two coordinates estimates their round-trip time.
/// </summary>
/// <param name="self">The node whose knowledge is used.</param>
/// <param name="own">That node's coordinate.</param>
/// <param name="peers">The coordinates of the other members, and the round-trip times that the node has measured to them.</param>
/// <param name="now">The time at which this data was read.</param>
internal sealed class RttMapping(NodeId self, Coordinate own, IReadOnlyDictionary<NodeId, PeerDistance> peers, Now now)
{
    /// <summary>Returns the round-trip time between two members, which may be the same member. Unknown times are -1.</summary>
    public MemberRtt ToProto(MemberRecord from, MemberRecord to)
    {
        var (one, other) = (PlaceOf(from.Id), PlaceOf(to.Id));
        var measured = MeasureOf(from.Id, to.Id);
        return new MemberRtt
        {
            FromNodeId = from.Id.ToString(),
            FromName = from.Meta.Name,
            NodeId = to.Id.ToString(),
            Name = to.Meta.Name,
            State = ProtoMapping.ToProto(to.State),
            Zone = to.Meta.Zone,
            EstimateUs = from.Id == to.Id ? 0 : one is null || other is null ? -1 : (long)one.DistanceTo(other).TotalMicroseconds,
            ErrorPercent = from.Id == to.Id || one is null || other is null ? 0 : (int)Math.Ceiling(100 * Math.Max(one.Error, other.Error)),
            MeasuredUs = measured is null ? -1 : (long)measured.Latest.TotalMicroseconds,
            MeasuredAgoMs = measured is null ? -1 : (long)now.Since(measured.MeasuredTicks).TotalMilliseconds,
        };
    }

    private Coordinate? PlaceOf(NodeId id) => id == self ? own : peers.GetValueOrDefault(id)?.Coordinate;

    private PeerDistance? MeasureOf(NodeId one, NodeId other) => one == self ? peers.GetValueOrDefault(other) : other == self ? peers.GetValueOrDefault(one) : null;
}
