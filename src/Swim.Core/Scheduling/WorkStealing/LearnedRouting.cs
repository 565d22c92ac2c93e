namespace Swim.Core.Planning.Credits;

/// <summary>The strategy <c>learned</c>: avoids the offers at which a tool has cost clearly more than at the cheapest.</summary>
internal static class LearnedRouting
{
    /// <summary>After so many tasks, a planner thinks anew whom to ask first.</summary>
    public const int TurnsOfOrder = 16;

    private const int PassedOverMax = 500;
    private const double Margin = 1.2;

    /// <summary>Those that are asked last. One that was passed over for long is not among them: it may have recovered.</summary>
    public static HashSet<Offer> Avoided(List<Offer> offers, string tool, long turn) =>
        [.. Expensive(offers, tool).Where(offer => !IsStale(offer, turn))];

    /// <summary>Those of the credits in hand among which the task chooses.</summary>
    public static IEnumerable<Offer> Choice(List<Offer> offers, string tool, long turn)
    {
        var expensive = Expensive(offers, tool).ToList();
        if (expensive.Find(offer => IsStale(offer, turn)) is not { } stale) return offers.Except(expensive);
        stale.Costs.Doubt(tool);
        return [stale];
    }

    private static bool IsStale(Offer offer, long turn) => turn - offer.LastTurn > PassedOverMax;

    private static IEnumerable<Offer> Expensive(List<Offer> offers, string tool)
    {
        var least = offers.Min(offer => offer.Costs.Of(tool));
        return offers.Where(offer => offer.Costs.Of(tool) > Margin * least);
    }
}
