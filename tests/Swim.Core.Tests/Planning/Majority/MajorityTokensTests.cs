using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Planning.Majority;

public sealed class MajorityTokensTests
{
    [Fact]
    public void Planners_whose_clocks_agree_never_draw_the_same_token()
    {
        NodeId[] voters = [new(64), new(128), new(192)];
        var tokens =
            from planner in voters.Append(new NodeId(256))
            let clock = new HybridLogicalClock()
            from turn in Enumerable.Range(0, 2_000)
            select MajorityTokens.Next(clock, new Now(0, 1_000), planner, voters);
        Assert.Equal(8_000, tokens.Distinct().Count());
    }
}
