using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;

namespace Swim.Core.Tests.Kernel;

/// <summary>The part of <see cref="PeerSamples"/> that hands limits over, which needs language level 7.</summary>
internal static class LimitHandoverSamples
{
    public static IEnumerable<PeerMessage> All()
    {
        var id = new PermitId(new LimitKey("default", "api", TimeSpan.FromSeconds(5)), new AttemptId(new(1, 2), 3, 0, 2, 0), 9);
        var permit = new IssuedPermit(id, new NodeId(7));
        var counts = new LimitCounts(
            [new CountedPermit(permit, TimeSpan.FromSeconds(4), 10)], [new(new NodeId(4), 2, new TimeSpan(5))],
            [new(new NodeId(5), 3, new TimeSpan(7))], new TimeSpan(6));
        return
        [
            new LimitCountsAsk(1, 2, BucketSet.All()), new LimitCountsTell(1, counts), new LimitFarewell(3, counts),
            new LimitFarewellAck(3), new PermitQuery(new NodeId(8), [permit]), new PermitsEnded([permit]),
        ];
    }
}
