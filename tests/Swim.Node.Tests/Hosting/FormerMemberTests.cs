using Swim.Core.Membership;
using Xunit;
using static Swim.Node.Tests.Security.ClosedCluster;

namespace Swim.Node.Tests.Hosting;

public sealed class FormerMemberTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_round_trip_to_a_member_is_forgotten_when_it_leaves()
    {
        await using var cluster = await StartAsync(2);
        var (membership, leaver) = (cluster[0].Parts.Membership, cluster[1]);
        await UntilAsync(() => membership.RoundTripTo(leaver.Id) is not null);

        leaver.Parts.Departure.SetLeaving(true);

        await UntilAsync(() => membership.Members.Members[leaver.Id].State == MemberState.Left);
        await UntilAsync(() => membership.RoundTripTo(leaver.Id) is null);
    }
}
