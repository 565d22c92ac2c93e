using Swim.Core.Contract;

namespace Swim.Simulation.Schedules;

/// <summary>A command about a schedule, as its client saw it.</summary>
internal sealed record ScheduleEdit(ScheduleCommand Command, long AskedMs, Spells Disruptions)
{
    /// <summary>From this time on, all owners know what it did.</summary>
    public long SettledMs => Disruptions.AfterGap(AskedMs, ScheduleLedger.PromptMs);

    public bool IsCalm => SettledMs == AskedMs + ScheduleLedger.PromptMs;

    /// <summary>Of a command that saves.</summary>
    public long PeriodMs { get; init; }

    public Reply? Reply { get; set; }

    public ScheduleAction Action => Command.Action;

    public ScheduleTiming Timing => Command.Timing;

    public bool Saves => Action is ScheduleAction.Create or ScheduleAction.Replace;

    /// <summary>How late a tick of this version may be. No scenario lasts as long as the default window.</summary>
    public long WindowMs => Timing.WindowMs == 0 ? int.MaxValue : Timing.WindowMs;

    /// <summary>During a fault, one owner may have done what another refused.</summary>
    public bool MayCount => !IsCalm || Reply is not Refused;

    /// <summary>During a fault, other commands may reach an owner that sees nothing to change.</summary>
    public bool Counts =>
        Reply is ScheduleShown && (IsCalm || Action is ScheduleAction.Replace or ScheduleAction.Pause or ScheduleAction.Backfill);

    /// <summary>Its ticks after one time, up to and with another.</summary>
    public IEnumerable<long> Ticks(long afterMs, long toMs)
    {
        var sinceTick = (ScheduleLedger.StartMs + afterMs) % PeriodMs;
        for (var tick = afterMs - sinceTick + PeriodMs; tick <= toMs; tick += PeriodMs) yield return tick;
    }

    public bool HasTick(long tick) => Saves && (ScheduleLedger.StartMs + tick) % PeriodMs == 0;

    public bool Backfills(long tick) =>
        Command.Range.AfterMs < ScheduleLedger.StartMs + tick && ScheduleLedger.StartMs + tick <= Command.Range.ToMs;

    public override string ToString() => $"{Action} at {AskedMs}{(Counts ? "" : "?")}"
        + (Saves ? $" ({Timing.Cron}, {Timing.Overlap}, {Timing.CatchUp}, jitter {Timing.JitterMs}, window {Timing.WindowMs})" : "");
}
