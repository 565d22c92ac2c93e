using System.Diagnostics.Metrics;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Observability;
using Swim.Node.Transport;
using Xunit;

namespace Swim.Node.Tests.Transport;

public sealed class ChannelsOfMembersTests
{
    [Fact]
    public async Task Channels_go_with_members_that_have_left_or_moved_and_stay_for_the_dead()
    {
        using var meter = new Meter("test");
        using var channels = new PeerChannels();
        var members = MembersSnapshot.Of([
            Member(1, MemberState.Alive, port: 1), Member(2, MemberState.Dead, port: 2), Member(3, MemberState.Left, port: 3),
            Member(4, MemberState.Alive, port: 5)]);
        await using var streams = new PeerStreams(channels, () => members, [], new Counters(), new PeerMetrics(meter), static _ => { });
        var before = Enumerable.Range(1, 4).Select(port => channels.To($"127.0.0.1:{port}")).ToList();

        streams.RetainMembers(members);

        Assert.Equal([true, true, false, false], before.Select((channel, at) => channel == channels.To($"127.0.0.1:{at + 1}")));
    }

    private static MemberRecord Member(ulong id, MemberState state, int port) =>
        new(new NodeId(id), 1, 0, state, new MemberMeta($"n{id}", "127.0.0.1", port, port, port, "", 1));
}
