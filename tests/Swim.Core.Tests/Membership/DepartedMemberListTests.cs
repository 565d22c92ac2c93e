using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>Who left is remembered until a newcomer needs the place: a cluster that replaces its nodes for ever takes in each new one.</summary>
public sealed class DepartedMemberListTests
{
    private const int MembersMax = 10;

    private readonly OneNode _node = new(3, new SwimOptions { MembersMax = MembersMax });

    [Fact]
    public void Members_that_are_replaced_for_years_never_fill_the_table()
    {
        for (var number = 100; number < 400; number++)
        {
            _node.Hear(Samples.Alive(number));
            Assert.Equal(MemberState.Alive, _node.StateOf(number));
            _node.Hear(Left(number));
            _node.StandStill(TimeSpan.FromDays(1));
        }

        Assert.Equal((MembersMax, 0L), (_node.Core.Members.Members.Count, _node.Core.Rejects[RejectReason.TableFull]));
        Assert.Equal([1, 2, 3, 4, .. Enumerable.Range(394, 6)], _node.Core.Members.Members.Keys.Select(static id => (int)id.Value));
    }

    [Fact]
    public void Whoever_left_just_now_is_not_forgotten_and_does_not_come_back_by_old_news()
    {
        Fill();
        _node.StandStill(DepartedMemberList.MinimumRetention - TimeSpan.FromSeconds(1));
        _node.Hear(Samples.Alive(50));
        _node.Hear(Samples.Alive(10) with { Incarnation = 5 });
        Assert.Equal((null, MemberState.Left, 1L), (_node.StateOf(50), _node.StateOf(10), _node.Core.Rejects[RejectReason.TableFull]));

        _node.StandStill(TimeSpan.FromSeconds(1));
        _node.Hear(Samples.Alive(50));
        Assert.Equal((MemberState.Alive, null, MemberState.Left), (_node.StateOf(50), _node.StateOf(10), _node.StateOf(11)));
    }

    [Fact]
    public void One_that_was_back_meanwhile_is_not_forgotten_for_having_left_before()
    {
        Fill();
        _node.Hear(Samples.Alive(10) with { Epoch = 2 });
        _node.StandStill(DepartedMemberList.MinimumRetention);
        _node.Hear(Samples.Alive(50));
        Assert.Equal((MemberState.Alive, MemberState.Alive, null), (_node.StateOf(50), _node.StateOf(10), _node.StateOf(11)));
    }

    [Fact]
    public void Others_that_left_take_nobodys_place_and_are_no_reason_to_complain()
    {
        Fill();
        _node.StandStill(DepartedMemberList.MinimumRetention);
        var members = _node.Core.Members;
        _node.Hear(Left(60));
        Assert.Same(members, _node.Core.Members);
        Assert.Equal(0, _node.Core.Rejects.Total);
    }

    [Fact]
    public void Nodes_that_remember_others_of_those_that_left_have_one_view()
    {
        var other = new OneNode(3, _node.Options);
        Fill();
        other.Hear(Left(70));
        Assert.Equal(_node.Core.Fingerprint, other.Core.Fingerprint);
        other.Hear(Samples.Alive(10));
        Assert.NotEqual(_node.Core.Fingerprint, other.Core.Fingerprint);
    }

    [Fact]
    public void After_a_start_whoever_left_before_makes_room_at_once()
    {
        var node = new OneNode([.. Enumerable.Range(2, 3).Select(Samples.Alive), .. Enumerable.Range(10, MembersMax - 4).Select(Left)], _node.Options);
        node.Hear(Samples.Alive(50));
        Assert.Equal((MemberState.Alive, MembersMax), (node.StateOf(50), node.Core.Members.Members.Count));
    }

    [Fact]
    public void Who_left_before_this_node_came_makes_room_at_once()
    {
        var node = new OneNode(3, _node.Options);
        node.HearByPushPull(2, [.. Enumerable.Range(10, MembersMax - 4).Select(Left)]);
        node.Hear(Samples.Alive(50));
        Assert.Equal((MemberState.Alive, MembersMax), (node.StateOf(50), node.Core.Members.Members.Count));
    }

    [Fact]
    public void Whoever_was_removed_makes_room_at_once_and_does_not_come_back_by_old_news()
    {
        for (var number = 10; _node.Core.Members.Members.Count < MembersMax; number++) _node.Hear(Dead(number));
        _node.Hear(Samples.Alive(50));
        Assert.Equal((null, 1L), (_node.StateOf(50), _node.Core.Rejects[RejectReason.TableFull]));

        _node.Do((now, outbox) => _node.Core.OnRemovals(now, [new(Samples.Id(10), 1UL)], outbox));
        _node.Hear(Samples.Alive(50));
        _node.Hear(Dead(10));
        Assert.Equal((MemberState.Alive, null, MemberState.Dead), (_node.StateOf(50), _node.StateOf(10), _node.StateOf(11)));
    }

    private static MemberRecord Dead(int number) => Samples.Alive(number) with { State = MemberState.Dead };

    private static MemberRecord Left(int number) => Samples.Alive(number) with { State = MemberState.Left };

    private void Fill()
    {
        for (var number = 10; _node.Core.Members.Members.Count < MembersMax; number++) _node.Hear(Samples.Alive(number), Left(number));
    }
}
