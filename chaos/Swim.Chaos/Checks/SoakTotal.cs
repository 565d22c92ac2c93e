namespace Swim.Chaos;

/// <summary>One scorecard from those of a soak's rounds: the sums of the counts, and the worst of the times.</summary>
internal static class SoakTotal
{
    /// <summary>With <paramref name="isLong"/>, growth of memory or disk is a failure, and so is a story that never held.</summary>
    public static Scorecard Of(
        IReadOnlyList<Scorecard> rounds, Dictionary<string, Growth> growth, Dictionary<string, StoryVerdict> stories, bool isLong)
    {
        var isOk = rounds.All(static round => round.Ok)
            && stories.Values.All(story => story.Broken == 0 && (!isLong || story.Held > 0))
            && (!isLong || growth.Values.All(static one => one.IsFlat));
        var scores = rounds.Select(static round => round.Scores).Aggregate(Add) with { Growth = growth, Stories = stories };
        var faults = rounds.CountBy(static round => round.Scenario).ToDictionary(static one => one.Key, static one => (long)one.Value);
        return new Scorecard("soak", isOk, scores) { Proof = faults };
    }

    private static Scores Add(Scores one, Scores other) => new(
        one.Submitted + other.Submitted,
        one.Acked + other.Acked,
        one.Refused + other.Refused,
        one.Lost + other.Lost,
        one.Poisoned + other.Poisoned,
        one.WrongOutput + other.WrongOutput,
        one.Disagreeing + other.Disagreeing,
        one.ManyIds + other.ManyIds,
        one.DoubleEffects + other.DoubleEffects,
        one.MissingEffects + other.MissingEffects,
        one.RepeatedRuns + other.RepeatedRuns,
        one.StaleRejected + other.StaleRejected,
        one.ToldRuns + other.ToldRuns,
        one.FalselyTold + other.FalselyTold,
        one.MergesDisagreeing + other.MergesDisagreeing,
        one.OverlappingRuns + other.OverlappingRuns,
        Math.Max(one.DetectMs, other.DetectMs),
        Math.Min(one.ConvergeMs, other.ConvergeMs) < 0 ? -1 : Math.Max(one.ConvergeMs, other.ConvergeMs),
        Math.Max(one.SubmitP99Ms, other.SubmitP99Ms))
    {
        Kinds = one.Kinds.Concat(other.Kinds)
            .GroupBy(static kind => kind.Key, static kind => kind.Value)
            .ToDictionary(static kind => kind.Key, static kind => kind.Sum()),
        Schedule = one.Schedule is null || other.Schedule is null ? one.Schedule ?? other.Schedule : Add(one.Schedule, other.Schedule),
    };

    private static TickVerdict Add(TickVerdict one, TickVerdict other) => new(
        one.Ticks + other.Ticks,
        one.TicksMissed + other.TicksMissed,
        one.TicksDoubled + other.TicksDoubled,
        one.TicksEarly + other.TicksEarly,
        one.ListsWrong + other.ListsWrong);
}
