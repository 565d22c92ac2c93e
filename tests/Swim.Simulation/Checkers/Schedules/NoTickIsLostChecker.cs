using Swim.Core.Contract;
using Swim.Simulation.Schedules;

namespace Swim.Simulation.Checkers.Schedules;

/// <summary>A tick has a run, unless a change, an overlap or its catch-up excuses it. So have backfills and triggers.</summary>
internal sealed class NoTickIsLostChecker(ScheduleLedger ledger) : ScheduleChecker(ledger)
{
    public override string Name => "NoTickIsLost";

    protected override IEnumerable<string> OfHistory(ScheduleHistory schedule)
    {
        var kept = schedule.Runs.FindAll(run => run.HasEnded || Ledger.CopiesOf(run).Any());
        var busy = Troubles.All.With(schedule.CountingRuns.Select(static run => (run.BegunMs, run.OpenUntilMs)));
        bool IsMissing(long tick) => !kept.Exists(run => run.Tick == tick);
        var ticks =
            from version in schedule.Edits
            where version.Saves
            let regular = version.Ticks(version.SettledMs, Ledger.EndMs).Where(IsMissing)
            let past = Backfilled(schedule, version, busy).Where(IsMissing)
            from tick in regular.Where(one => MustRun(schedule, version, one, busy)).Concat(past)
            select $"tick {tick} has no run";
        return ticks.Concat(schedule.Edits.Where(edit => edit.Reply is Submitted { Id: var id } && !kept.Exists(run => run.Id == id))
            .Select(static edit => $"{edit} has no run"));
    }

    private bool MustRun(ScheduleHistory schedule, ScheduleEdit version, long tick, Spells busy)
    {
        var (timing, from) = (version.Timing, tick - Troubles.SkewMs);
        var by = Troubles.All.AfterGap(tick + timing.JitterMs, ScheduleLedger.PromptMs);
        if (timing.Overlap != OverlapPolicy.Allow) by = Math.Max(by, TurnOf(schedule, version, tick, busy));
        if (by > Ledger.EndMs || !schedule.HasOnly(version, from, by)) return false;
        if (schedule.MayBePaused(from, by) && Use(Excuse.TickInPause, schedule, tick)) return false;
        if (timing.Overlap == OverlapPolicy.Skip
            && schedule.CountingRuns.Any(run => run.BegunMs <= by && run.OpenUntilMs + ScheduleLedger.PromptMs >= from)
            && Use(Excuse.TickSkipped, schedule, tick)) return false;
        if (by - from - timing.JitterMs >= version.WindowMs && Use(Excuse.TickBeyondWindow, schedule, tick)) return false;
        return IsInReach(schedule, version, from, by) || !Use(Excuse.TickMissed, schedule, tick);
    }

    // A tick that waits has had its turn once nothing runs, or a later one has begun.
    private long TurnOf(ScheduleHistory schedule, ScheduleEdit version, long tick, Spells busy) => schedule.TickRuns
        .Where(run => run.Tick > tick).Select(run => Troubles.All.AfterGap(run.BegunMs, 0) - 1)
        .Append(busy.AfterGap(tick + version.Timing.JitterMs, IdleMs)).Min();

    private bool IsInReach(ScheduleHistory schedule, ScheduleEdit version, long tick, long by)
    {
        var (timing, late) = (version.Timing, by - tick - version.Timing.JitterMs);
        if (timing.CatchUp == CatchUpPolicy.All) return true;
        if (timing.Overlap == OverlapPolicy.Queue && !Troubles.All.Touches(0, by)) return true;
        if (timing.CatchUp == CatchUpPolicy.None) return late < ScheduleLedger.MissedMs;

        // One missed tick makes "latest" pass over all but the newest.
        var handled = schedule.TickRuns.Where(run => run.Tick < tick && !Troubles.All.Touches(run.BegunMs, run.BegunMs + IdleMs))
            .Max(static run => run.Tick) ?? 0;
        return by - tick < version.PeriodMs || by - handled - version.PeriodMs - timing.JitterMs < ScheduleLedger.MissedMs;
    }

    private IEnumerable<long> Backfilled(ScheduleHistory schedule, ScheduleEdit version, Spells busy) =>
        from edit in schedule.Edits
        where edit is { Action: ScheduleAction.Backfill, Counts: true }
        let end = (version.Timing.Overlap == OverlapPolicy.Allow ? Troubles.All : busy).AfterGap(edit.SettledMs, IdleMs)
        where end <= Ledger.EndMs && schedule.HasOnly(version, edit.AskedMs, end) && schedule.Backfills(end, end).SequenceEqual([edit])
        from tick in version.Ticks(edit.Command.Range.AfterMs - ScheduleLedger.StartMs, edit.Command.Range.ToMs - ScheduleLedger.StartMs)
        select tick;
}
