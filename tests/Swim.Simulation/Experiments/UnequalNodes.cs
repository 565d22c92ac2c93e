using Swim.Core.Workflows;

namespace Swim.Simulation.Experiments;

/// <summary>Ten nodes at half of what they can do. Two are five times slower, and one fails three tasks of ten; or all are equal.</summary>
internal static class UnequalNodes
{
    private const int Nodes = 10, Slots = 4, SlowNodes = 2, Slowness = 5, FailingPerMille = 300;
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(400);

    /// <summary>From the submission to the success, for each minute. The planners know nothing at first.</summary>
    public static TimeSpan[] MeanLatencies(ulong seed, string strategy, bool areEqual, int minutes)
    {
        var length = TimeSpan.FromMinutes(minutes);
        ToolOutcome Serve(Trial trial, int node, string name) => areEqual ? Trial.Success(Work)
            : node < SlowNodes ? Trial.Success(Slowness * Work)
            : node == SlowNodes && trial.Chance.Chance(FailingPerMille) ? Trial.Failure("BROKEN", Work)
            : Trial.Success(Work);

        var trial = new Trial(seed, Nodes, Slots, Serve);
        var speed = areEqual ? Nodes : Nodes - SlowNodes + ((double)SlowNodes / Slowness);
        var settings = $$""" "placement":{"strategy":"{{strategy}}"},"retry":{"max_attempts":20,"backoff_ms":100,"policy":"fixed"} """;
        var runs = trial.Arrive(Trial.Document("work", 1, settings), (int)(speed * Slots * (length / Work) / 2), length);
        trial.RunUntil(length + TimeSpan.FromSeconds(20));
        var byMinute = runs.GroupBy(static run => (int)run.Submitted.TotalMinutes, static run => run.Took!.Value.Ticks);
        return [.. byMinute.Select(static minute => TimeSpan.FromTicks((long)minute.Average()))];
    }
}
