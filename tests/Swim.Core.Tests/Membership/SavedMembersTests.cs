using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>A small cluster saves membership changes immediately, because there may be no peer to repeat them after a crash.</summary>
public sealed class SavedMembersTests
{
    [Fact]
    public void The_first_peer_is_saved_before_the_change_is_published()
    {
        var node = OneNode.WithoutNews(peers: 0);

        node.HearByPushPull(2);

        var saved = Assert.Single(node.Outputs.TakeWhile(static output => output is not MembersChanged).OfType<PersistKnown>());
        Assert.Equal(MemberState.Alive, saved.Snapshot.StateOf(Samples.Id(2)));
    }

    [Fact]
    public void The_departure_of_the_only_peer_is_saved_immediately()
    {
        var node = OneNode.WithoutNews(peers: 1);

        node.Hear(Samples.Alive(2) with { State = MemberState.Left });

        var saved = Assert.Single(node.Outputs.OfType<PersistKnown>());
        Assert.Equal(MemberState.Left, saved.Snapshot.StateOf(Samples.Id(2)));
    }
}
