using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Node.Grpc;
using Swim.Node.Hosting;
using Xunit;

namespace Swim.Node.Tests;

/// <summary>What followers of the members are told in words.</summary>
public sealed class MemberEventMappingTests
{
    public static TheoryData<object, string, string> Told => new()
    {
        { new HearsNobody(TimeSpan.FromSeconds(3)), "HearsNobody", "isolated for 3000 ms: it reports no member as suspect for now" },
        { new ClockIsOff(-700), "ClockOff", "700 ms behind the others: it accepts no writes" },
        { new ClockIsOff(0), "ClockRight", "" },
        { new StampRefused(new NodeId(2), 11_000), "StampRefused", "it rejects this node's writes: their timestamps are 11000 ms ahead of its clock" },
        { new MemberFlaps(new NodeId(2), "n2"), "Flaps", "no new tasks until 5 minutes after it was last dead" },
        { new MemberSteady(new NodeId(2), "n2"), "Steady", "gets new tasks again" },
        { new VoteWithheld(new NodeId(2), "n2", DoubtReason.HearsNobody), "VoteWithheld", "no other member was heard from either" },
    };

    [Theory, MemberData(nameof(Told))]
    internal void Trouble_of_clocks_ears_and_members_that_flap_is_told(object notice, string kind, string detail)
    {
        var told = MemberEventMapping.ToProto(new MemberEventUpdate((Notice)notice, null, 5), null!, static _ => null!)!.Event;
        Assert.Equal((kind, detail, 5), (told.Kind.ToString(), told.Detail, told.UnixMs));
    }
}
