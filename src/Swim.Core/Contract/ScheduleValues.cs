using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>When a schedule submits.</summary>
/// <param name="Cron">Its ticks, in a form that the nodes can read.</param>
/// <param name="Zone">The time zone of those.</param>
/// <param name="JitterMs">Each run starts up to so long after its tick.</param>
/// <param name="Overlap">What happens when the last run has not ended.</param>
/// <param name="CatchUp">Which of the ticks run that were missed.</param>
/// <param name="WindowMs">How far back those may lie; 0 for the grace period, which is also the most.</param>
public sealed record ScheduleTiming(
    string Cron, string Zone = "UTC", long JitterMs = 0, OverlapPolicy Overlap = default, CatchUpPolicy CatchUp = default,
    long WindowMs = 0)
{
    internal static ScheduleTiming Read(ref MessagePackReader reader) => reader.ReadFields(6, static (ref from) =>
        new ScheduleTiming(
            from.ReadText(1_024), from.ReadText(1_024), from.ReadCount(), (OverlapPolicy)from.ReadByte(),
            (CatchUpPolicy)from.ReadByte(), from.ReadCount()));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(6);
        writer.Write(Cron);
        writer.Write(Zone);
        writer.Write(JitterMs);
        writer.Write((byte)Overlap);
        writer.Write((byte)CatchUp);
        writer.Write(WindowMs);
    }
}

/// <summary>What a tick does while the schedule's last run has not ended.</summary>
public enum OverlapPolicy : byte
{
    /// <summary>It has no run.</summary>
    Skip,

    /// <summary>Its run starts after that one.</summary>
    Queue,

    /// <summary>That one is cancelled first.</summary>
    CancelRunning,

    /// <summary>Both run.</summary>
    Allow,
}

/// <summary>Which ticks run that passed while no node could submit them.</summary>
public enum CatchUpPolicy : byte
{
    /// <summary>The last of them.</summary>
    Latest,

    /// <summary>Each, in order.</summary>
    All,

    /// <summary>Not one.</summary>
    None,
}

/// <summary>The ticks after one time, up to and with another.</summary>
public readonly record struct TickRange(long AfterMs, long ToMs)
{
    internal static TickRange Read(ref MessagePackReader reader) => reader.ReadFields(2, static (ref from) =>
        new TickRange(from.ReadCount(), from.ReadCount()));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(2);
        writer.Write(AfterMs);
        writer.Write(ToMs);
    }
}

/// <summary>How far a schedule has come.</summary>
/// <param name="TickMs">The last tick that was handled.</param>
/// <param name="Run">The last run; zero for none.</param>
/// <param name="Skipped">How many ticks had no run because of an overlap, or because they were too late to catch up.</param>
/// <param name="IsQueueing">True while ticks are late because they wait for a run. Those are not missed.</param>
/// <param name="Backfill">The stamp of the backfill that <paramref name="BackfilledMs"/> belongs to.</param>
/// <param name="BackfilledMs">Its last tick that was handled.</param>
public readonly record struct ScheduleProgress(
    long TickMs, WorkflowId Run, long Skipped, bool IsQueueing, ulong Backfill, long BackfilledMs)
{
    internal static ScheduleProgress Read(ref MessagePackReader reader) => reader.ReadFields(6, static (ref from) =>
        new ScheduleProgress(
            from.ReadCount(), from.ReadId(), from.ReadCount(), from.ReadBoolean(), from.ReadUInt64(), from.ReadCount()));

    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(6);
        writer.Write(TickMs);
        writer.WriteId(Run);
        writer.Write(Skipped);
        writer.Write(IsQueueing);
        writer.Write(Backfill);
        writer.Write(BackfilledMs);
    }
}

/// <summary>
/// A schedule as it is shown. <paramref name="Backfill"/> is what is left of one; <paramref name="Problem"/> is why its tick waits.
/// </summary>
public sealed record ScheduleView(
    string Name, string Workflow, ScheduleTiming Timing, bool IsPaused, ScheduleProgress Progress, TickRange Backfill, string SavedBy,
    string Problem)
{
    /// <summary>Of its runs, each as <c>name=value</c>. Owners before level 3 tell none.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The default value if there is no run, or if the owner is older than level 5.</summary>
    internal LastRun LastRun { get; init; }

    internal static WireForm<ScheduleView> Form { get; } = new WireForm<ScheduleView>(
        8,
        static (ref to, view) =>
        {
            to.Write(view.Name);
            to.Write(view.Workflow);
            view.Timing.Write(ref to);
            to.Write(view.IsPaused);
            view.Progress.Write(ref to);
            view.Backfill.Write(ref to);
            to.Write(view.SavedBy);
            to.Write(view.Problem);
        },
        static (ref from) => new(
            from.ReadText(), from.ReadText(), ScheduleTiming.Read(ref from), from.ReadBoolean(),
            ScheduleProgress.Read(ref from), TickRange.Read(ref from), from.ReadText(), from.ReadText()))
        .Then(
            LanguageLevel.SkipsFields,
            static view => view.Labels.Count > 0,
            static (ref to, view) => to.WriteTexts(view.Labels),
            static (ref from, view) => view with { Labels = from.ReadTexts() })
        .Then(
            LanguageLevel.OfJobControl,
            static view => view.LastRun != default,
            static (ref to, view) => view.LastRun.Write(ref to),
            static (ref from, view) => view with { LastRun = LastRun.Read(ref from) });
}
