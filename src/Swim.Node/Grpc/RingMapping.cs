using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>
/// Builds the response of <c>GetRing</c>: how many buckets each member owns and plans, and optionally which members own the bucket of one
/// workflow.
/// </summary>
internal static class RingMapping
{
    public static GetRingResponse ToProto(
        PlacementView placement, ReplicaCore replica, MembersSnapshot members, WorkflowId? workflow, Func<NodeId, TimeSpan?> roundTripTo)
    {
        var map = placement.Map;
        var response = new GetRingResponse
        {
            Fingerprint = ProtoMapping.Hex(map.Fingerprint),
            Buckets = Buckets.Count,
            Replicas = map.Replicas,
            Changing = replica.Keeper.Waits,
            Centre = map.Centre?.Id.ToString() ?? "",
            Bucket = workflow is { } id ? Buckets.BucketOf(id.Place) : -1,
        };
        response.Members.AddRange(CountBucketsByMember(placement, members, roundTripTo).Values);
        response.OnOtherRings.AddRange(replica.OnOtherRings.Select(static member => member.ToString()));
        if (workflow is null) return response;
        foreach (var owner in map.HomeOwners(response.Bucket)) response.HomeOwners.Add(owner.ToString());
        response.ActingOwners.AddRange(placement.ActingOwners(response.Bucket).Select(static owner => owner.ToString()));
        return response;
    }

    private static SortedDictionary<NodeId, V1.RingMember> CountBucketsByMember(
        PlacementView placement, MembersSnapshot members, Func<NodeId, TimeSpan?> roundTripTo)
    {
        var byMember = new SortedDictionary<NodeId, V1.RingMember>();
        for (var i = 0; i < placement.Map.Members.Length; i++)
        {
            var message = byMember[placement.Map.Members[i].Id] = MemberToProto(placement.Map.Members[i], members, roundTripTo);
            (message.BucketsBound, message.BucketsEvenBound) = (placement.Map.BoundOf(i), placement.Map.EvenBoundOf(i));
            message.Flapping = placement.IsFlapping(placement.Map.Members[i].Id);
        }

        for (var bucket = 0; bucket < Buckets.Count; bucket++)
        {
            var homeOwners = placement.Map.HomeOwners(bucket);
            byMember[homeOwners[0]].BucketsFirst++;
            foreach (var home in homeOwners) byMember[home].BucketsHeld++;
            if (placement.ActingOwners(bucket) is [var planner, ..]) byMember[planner].BucketsPlanned++;
        }

        return byMember;
    }

    private static V1.RingMember MemberToProto(
        Swim.Core.Placement.RingMember member, MembersSnapshot members, Func<NodeId, TimeSpan?> roundTripTo)
    {
        var message = new V1.RingMember
        {
            NodeId = member.Id.ToString(),
            Zone = member.Zone,
            Weight = member.Weight,
            RttUs = ProtoMapping.Micros(roundTripTo(member.Id)),
        };
        if (!members.Members.TryGetValue(member.Id, out var record)) return message;
        message.Name = record.Meta.Name;
        message.CentreShare = record.Meta.CentreShare;
        message.State = ProtoMapping.ToProto(record.State);
        (message.Epoch, message.Incarnation) = (record.Epoch, record.Incarnation);
        message.Capabilities.AddRange(record.Meta.CapabilityList());
        (message.Draining, message.Leaving) = (record.Meta.IsDraining, record.Meta.IsLeaving);
        return message;
    }
}
