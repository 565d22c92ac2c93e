using System.Globalization;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Outside;

/// <summary>
/// Of a schedule that catches up on all ticks, none runs early and none is left out. After the heal they are on time again. That a tick
/// has only one run is for <see cref="EffectKeysChecker"/>.
/// </summary>
internal sealed class TicksChecker(Transcript transcript) : IChecker
{
    /// <summary>The effect of a tick is this, followed by its time.</summary>
    public const string Prefix = "tick ";

    public const long PeriodMs = 5_000;

    private readonly List<(long Ms, HandlerCall Call)> _ticks = [];
    private int _read;

    /// <summary>Its catch-up window.</summary>
    public required long WindowMs { get; init; }

    public string Name => "EachTickRuns";

    public bool IsEventual => true;

    /// <summary>When the schedule was acknowledged, in true time; null before.</summary>
    public long? SavedMs { get; set; }

    /// <summary>Gives the first tick after the heal that was on time, or null.</summary>
    public long? FirstOnTime(Simulator cluster)
    {
        // A clock that was set back by a few seconds runs slower until it agrees.
        var earlyMs = Math.Min(transcript.Skew.TotalMilliseconds, 2 * Operators.LargeStepMs);
        return Ticks().Where(run => run.Call.At > cluster.HealedAt)
            .Where(run => run.Call.TrueMs - run.Ms is var late && late >= -earlyMs && late <= RecoveryChecker.Tolerance.TotalMilliseconds)
            .Select(static run => (long?)run.Ms).FirstOrDefault();
    }

    public string? FindViolation(Simulator cluster)
    {
        if (SavedMs is not { } saved || FirstOnTime(cluster) is not { } last) return "no tick after the heal was on time";
        var skewMs = (long)transcript.Skew.TotalMilliseconds;
        if (Ticks().FirstOrDefault(run => run.Call.TrueMs < run.Ms - skewMs).Call is { } early) return $"{early.Effect} ran at {early.At}";
        var ran = Ticks().Select(static run => run.Ms).ToHashSet();
        for (var tick = last; tick > saved + skewMs; tick -= PeriodMs)
        {
            if (!ran.Contains(tick) && !IsExcused(cluster, tick, skewMs))
                return $"the tick at {tick - ScheduleLedger.StartMs} ms has not run";
        }

        return null;
    }

    // The next tick that has run shows until when the schedule may have stood still.
    private bool IsExcused(Simulator cluster, long tick, long skewMs)
    {
        var resumedMs = Ticks().Where(run => run.Ms > tick).Min(static run => run.Call.TrueMs);
        return (resumedMs + skewMs - tick >= WindowMs && cluster.Excuses.Use(Excuse.TickBeyondWindow, resumedMs))
            || (tick - skewMs <= transcript.LastDiskLossMs && cluster.Excuses.Use(Excuse.AllCopiesLost, tick));
    }

    private List<(long Ms, HandlerCall Call)> Ticks()
    {
        _ticks.AddRange(
            from call in transcript.Calls.Skip(_read)
            where call.Effect?.StartsWith(Prefix, StringComparison.Ordinal) == true
            select (DateTimeOffset.Parse(call.Effect![Prefix.Length..], CultureInfo.InvariantCulture).ToUnixTimeMilliseconds(), call));
        _read = transcript.Calls.Count;
        return _ticks;
    }
}
