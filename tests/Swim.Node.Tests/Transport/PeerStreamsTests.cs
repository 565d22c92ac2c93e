using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Node.Tests.Disk;
using Swim.Node.Tests.Security;
using Swim.Node.Transport;
using Xunit;

namespace Swim.Node.Tests.Transport;

/// <summary>The address of a member may lead to another node, since name servers lag and addresses are used again.</summary>
public sealed class PeerStreamsTests
{
    [Theory]
    [InlineData(MemberState.Alive, true)]
    [InlineData(MemberState.Dead, false)]
    [Trait("Speed", "Slow")]
    internal async Task Another_node_refuses_the_stream_and_a_live_member_gets_a_new_connection(MemberState state, bool isReplaced)
    {
        using var folder = new TemporaryDirectory();
        var options = new NodeOptions { DataDirectory = folder["n"], GrpcPort = 0, HttpPort = 0, UdpPort = 0, LogLevel = LogLevel.Error };
        await using var other = await NodeHost.StartAsync(options);
        var meant = new MemberRecord(new NodeId(7), 1, 1, state, new MemberMeta("meant", "127.0.0.1", other.GrpcPort, 1, 2, "", 1));
        var members = new MembersSnapshot(1, ImmutableSortedDictionary<NodeId, MemberRecord>.Empty.Add(meant.Id, meant), 1);
        var (identity, counters) = (PeerStreams.IdentityOf(new NodeId(8), other.Parts.ClusterId), new Counters());
        using var meter = new Meter(nameof(PeerStreamsTests));
        using var channels = new PeerChannels();
        var first = channels.To(meant.Meta.GrpcAddress);
        await using var streams = new PeerStreams(channels, () => members, identity, counters, new PeerMetrics(meter), static _ => { });

        await ClosedCluster.UntilAsync(() =>
        {
            streams.Send(meant.Id, new RepairNudge(0, Whole: false));
            streams.Flush();
            return counters["peer_streams_broken"] >= 3 && (!isReplaced || channels.To(meant.Meta.GrpcAddress) != first);
        });

        Assert.Equal(isReplaced, channels.To(meant.Meta.GrpcAddress) != first);
    }
}
