using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Ring;

/// <summary>Who is the centre, and what it owns.</summary>
public sealed class CentreTests
{
    private static readonly NodeId Fourth = new(4);
    private static readonly int[] All = [.. Enumerable.Range(0, Buckets.Count)];

    [Theory]
    [InlineData(100, 4_096)]
    [InlineData(50, 2_048)]
    [InlineData(1, 40)]
    public void The_centre_is_first_in_its_share_where_it_replaces_one_owner_at_most_and_the_rest_stays(int share, int buckets)
    {
        var equal = Place(Nine()).Map;
        var central = Place(Nine(member => member.Id == Fourth ? Asking(member, share) : member)).Map;
        Assert.NotEqual(equal.Fingerprint, central.Fingerprint);
        foreach (var bucket in All)
        {
            var before = equal.HomeOwners(bucket).ToArray();
            var after = central.HomeOwners(bucket).ToArray();
            NodeId[] expected = bucket < buckets ? [Fourth, .. before.Where(static owner => ZoneOf(owner) != ZoneOf(Fourth))] : before;
            Assert.Equal(expected, after);
        }
    }

    [Fact]
    public void A_centre_in_a_zone_without_a_copy_replaces_the_last_owner()
    {
        var members = Enumerable.Range(1, 9).Select(static id => new RingMember(new NodeId((ulong)id), $"z{id}")).ToArray();
        var equal = BucketMap.Build(1, members, 3);
        members[3] = members[3] with { CentreShare = Centre.ShareOfAll };
        var central = BucketMap.Build(1, members, 3);
        foreach (var bucket in All.Where(bucket => !equal.IsHomeOwner(bucket, Fourth)))
            Assert.Equal([Fourth, .. equal.HomeOwners(bucket)[..2]], central.HomeOwners(bucket).ToArray());
    }

    [Fact]
    public void Of_several_the_lowest_ID_counts_also_while_it_is_dead_and_then_all_others_plan()
    {
        var placement = Place(Nine(static member => member.Id.Value switch
        {
            4 => Asking(member, 100) with { State = MemberState.Dead },
            7 => Asking(member, 100),
            _ => member,
        }));
        Assert.Equal(Fourth, placement.Map.Centre?.Id);
        var planners = All.Select(bucket => placement.ActingOwners(bucket)[0]).Distinct();
        Assert.Equal([2UL, 3, 5, 6, 8, 9], planners.Select(static planner => planner.Value).Order().ToList());
    }

    [Fact]
    public void A_centre_that_leaves_is_none()
    {
        var members = Nine(static member => member.Id == Fourth ? member with { Meta = member.Meta with { CentreShare = 100, IsLeaving = true } } : member);
        Assert.Null(Place(members).Map.Centre);
    }

    private static string ZoneOf(NodeId node) => $"z{node.Value % 3}";

    private static MemberRecord Asking(MemberRecord member, int share) => member with { Meta = member.Meta with { CentreShare = share } };

    private static PlacementView Place(MembersSnapshot members) => PlacementView.Build(1, 3, new NodeId(2), members, null);

    private static MembersSnapshot Nine(Func<MemberRecord, MemberRecord>? change = null) => MembersSnapshot.Of(
        from number in Enumerable.Range(1, 9)
        let id = new NodeId((ulong)number)
        let meta = new MemberMeta($"n{number}", "h", 1, 2, 3, ZoneOf(id), 4) { Level = ClusterVersion.Latest }
        let member = new MemberRecord(id, 1, 0, MemberState.Alive, meta)
        select change?.Invoke(member) ?? member);
}
