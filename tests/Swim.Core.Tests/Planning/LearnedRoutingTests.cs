using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

public sealed class LearnedRoutingTests
{
    private const string Tool = "images:resize";

    private readonly SlotOffer _fast = OfferThatTook(100);
    private readonly SlotOffer _almostAsFast = OfferThatTook(110);
    private readonly SlotOffer _slow = OfferThatTook(150);

    private List<SlotOffer> Offers => [_fast, _almostAsFast, _slow];

    [Fact]
    public void A_clearly_slower_node_is_asked_last() =>
        Assert.Same(_slow, Assert.Single(LearnedRouting.Avoided(Offers, Tool, placementCount: 10)));

    [Fact]
    public void A_clearly_slower_node_is_not_chosen_while_faster_nodes_have_free_slots() =>
        Assert.Equal([_fast, _almostAsFast], LearnedRouting.ChoicesAmong(Offers, Tool, placementCount: 10));

    private static SlotOffer OfferThatTook(int milliseconds)
    {
        var offer = new SlotOffer(default);
        offer.Costs.Learn(Tool, AttemptHealth.Good, TimeSpan.FromMilliseconds(milliseconds));
        return offer;
    }
}
