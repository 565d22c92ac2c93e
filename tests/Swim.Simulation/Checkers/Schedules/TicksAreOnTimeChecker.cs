using Swim.Core.Contract;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>
/// A tick that need not wait starts within a second after its jitter. That also holds while a node is down, and with "allow" in a
/// partition, once the fault is noticed.
/// </summary>
internal sealed class TicksAreOnTimeChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "TicksAreOnTime";

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule) =>
        from version in schedule.Edits
        where version.Saves
        from tick in version.Ticks(version.SettledMs, Ledger.EndMs)
        let latest = LatestOf(version, tick)
        where latest <= Ledger.EndMs && !IsOnTime(schedule, version, tick)
        where schedule.HasOnly(version, tick - Troubles.SkewMs, latest) && !schedule.MayBePaused(tick - Troubles.SkewMs, latest)
        where !WasHeldUpByDisk(schedule, version, tick)
        where !MayWait(schedule, version, tick, latest)
        select $"tick {tick} had no run by {latest}";

    private static long LatestOf(ScheduleEdit version, long tick) => tick + version.Timing.JitterMs + ScheduleLedger.PromptMs;

    private static bool IsOnTime(ScheduleHistory schedule, ScheduleEdit version, long tick) =>
        schedule.Runs.Exists(run => run.Tick == tick && run.BegunMs <= LatestOf(version, tick));

    // A tick may have to read the previous run from a history file. The time for which such reads were slow doesn't count.
    private bool WasHeldUpByDisk(ScheduleHistory schedule, ScheduleEdit version, long tick) => schedule.Runs.Exists(run =>
        run.Tick == tick && run.BegunMs - SlowReadMsBetween(tick, run.BegunMs) <= LatestOf(version, tick));

    private long SlowReadMsBetween(long fromMs, long toMs)
    {
        var totalMs = 0L;
        foreach (var read in Ledger.Cluster.World.SlowHistoryReads)
        {
            var (start, end) = (Math.Max(fromMs, (long)read.From.TotalMilliseconds), Math.Min(toMs, (long)read.To.TotalMilliseconds));
            if (start >= end) continue;
            totalMs += end - start;
            fromMs = end;
        }

        return totalMs;
    }

    // If a triggered run begins while a tick waits for a cancellation, the tick has to cancel that run too, and gets the same time again.
    private static bool WasHeldUpByTrigger(ScheduleHistory schedule, long tick, long latest)
    {
        foreach (var triggered in schedule.Runs.Where(static run => run.CountingTrigger is not null))
        {
            if (triggered.BegunMs <= latest) latest = Math.Max(latest, triggered.BegunMs + ScheduleLedger.PromptMs);
        }

        return schedule.Runs.Exists(run => run.Tick == tick && run.BegunMs <= latest);
    }

    private bool MayWait(ScheduleHistory schedule, ScheduleEdit version, long tick, long latest)
    {
        var allows = version.Timing.Overlap == OverlapPolicy.Allow;
        if ((allows ? Troubles.Stalls : Troubles.All).Touches(tick - Troubles.SkewMs, latest)) return Waits(Excuse.TickWaitsForNodes);
        if (allows) return false;
        var keepsUp = IsOnTime(schedule, version, tick - version.PeriodMs) && schedule.Backfills(tick - IdleMs, latest) is [];
        if (keepsUp && version.Timing.Overlap == OverlapPolicy.CancelRunning)
            return WasHeldUpByTrigger(schedule, tick, latest) && Waits(Excuse.TickWaitsForRun);

        // A clock that was ahead slews back for minutes, and meets its ticks that much earlier.
        var leadMs = Math.Min(Troubles.SkewMs, (long)Ledger.Cluster.Skew.TotalMilliseconds);
        var idleFrom = tick - leadMs - (keepsUp ? ScheduleLedger.PromptMs : IdleMs);
        return schedule.CountingRuns.Any(run => run.BegunMs <= latest && run.OpenUntilMs >= idleFrom) && Waits(Excuse.TickWaitsForRun);

        // A tick without any run is judged and counted as a lost one.
        bool Waits(Excuse excuse) => !schedule.Runs.Exists(run => run.Tick == tick) || Use(excuse, schedule, tick);
    }
}
