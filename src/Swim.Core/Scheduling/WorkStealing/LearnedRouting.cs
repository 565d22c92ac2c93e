namespace Swim.Core.Scheduling;

/// <summary>
/// Implements the placement strategy <c>learned</c>, which avoids the offers (nodes or worker groups) on which a tool has cost clearly more
/// than on the cheapest. The costs come from each offer's <c>ToolCostEstimator</c>. An avoided offer still gets an occasional task, to find
/// out whether it has recovered.
/// </summary>
internal static class LearnedRouting
{
    /// <summary>The number of tasks after which a planner ranks the candidates again.</summary>
    public const int PlacementsPerRanking = 16;

    private const int PassedOverMax = 500;
    private const double Margin = 1.2;

    /// <summary>
    /// Returns the offers to ask last. An offer that has been passed over for a long time isn't included, because it may have recovered.
    /// </summary>
    public static HashSet<SlotOffer> Avoided(List<SlotOffer> offers, string tool, long placementCount) =>
        [.. Expensive(offers, tool).Where(offer => !IsStale(offer, placementCount))];

    /// <summary>
    /// Returns the offers, among those with credits, from which the task may choose. An expensive offer that is due for another try is
    /// returned alone.
    /// </summary>
    public static IEnumerable<SlotOffer> ChoicesAmong(List<SlotOffer> offers, string tool, long placementCount)
    {
        var expensive = Expensive(offers, tool).ToList();
        if (expensive.Find(offer => IsStale(offer, placementCount)) is not { } stale) return offers.Except(expensive);
        stale.Costs.ResetOnNextOutcome(tool);
        return [stale];
    }

    private static bool IsStale(SlotOffer offer, long placementCount) => placementCount - offer.LastPlacement > PassedOverMax;

    private static IEnumerable<SlotOffer> Expensive(List<SlotOffer> offers, string tool)
    {
        var lowestCost = offers.Min(offer => offer.Costs.CostOf(tool));
        return offers.Where(offer => offer.Costs.CostOf(tool) > Margin * lowestCost);
    }
}
