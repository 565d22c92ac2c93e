using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;

namespace Swim.Node.Grpc;

/// <summary>Builds the response of <c>GetLevel</c>.</summary>
internal static class LevelMapping
{
    /// <summary>Describes the cluster's language level. Call this only on the state loop's thread.</summary>
    public static V1.GetLevelResponse ToProto(PlacementView placement, ReplicaCore replica)
    {
        var members = placement.OtherHolders.Append(placement.Self).Order().Select(placement.Find).OfType<MemberRecord>();
        var isPending = replica.ClusterLevel < ClusterVersion.Latest;
        return new V1.GetLevelResponse
        {
            Level = replica.ClusterLevel,
            SupportedLevel = ClusterVersion.Latest,
            RemainingMs = (long)(replica.TimeUntilLevelRises?.TotalMilliseconds ?? 0),
            Members =
            {
                members.Select(member => new V1.MemberLevel
                {
                    NodeId = member.Id.ToString(),
                    Name = member.Meta.Name,
                    State = ProtoMapping.ToProto(member.State),
                    SupportedLevel = member.Meta.Level,
                    Hold = isPending ? HoldOf(member.Meta) : V1.LevelHold.Unspecified,
                }),
            },
        };
    }

    private static V1.LevelHold HoldOf(MemberMeta meta) =>
        meta.Level < ClusterVersion.Latest ? V1.LevelHold.OlderRelease : meta.HoldsLevel ? V1.LevelHold.Setting : V1.LevelHold.Unspecified;
}
