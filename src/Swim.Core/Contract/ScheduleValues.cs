using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The settings that determine when a schedule (a recurring job) starts its runs. A tick is an occurrence, a time at which the schedule is
/// due.
/// </summary>
/// <param name="Cron">The cron expression that defines the occurrences.</param>
/// <param name="Zone">The time zone of the cron expression.</param>
/// <param name="JitterMs">The maximum delay between an occurrence and the start of its run, in milliseconds.</param>
/// <param name="Overlap">What happens if the previous run hasn't finished.</param>
/// <param name="CatchUp">Which missed occurrences still run.</param>
/// <param name="WindowMs">
/// The maximum age of a missed occurrence that still runs, up to the cluster's grace period. With zero, the newest occurrence runs at any
/// age, and the grace period applies to the others.
/// </param>
internal sealed record ScheduleTiming(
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

/// <summary>What happens to an occurrence if the schedule's previous run hasn't finished.</summary>
internal enum OverlapPolicy : byte
{
    /// <summary>The occurrence starts no run.</summary>
    Skip,

    /// <summary>The new run starts after the previous run has finished.</summary>
    Queue,

    /// <summary>The previous run is cancelled first.</summary>
    CancelRunning,

    /// <summary>Both runs proceed at the same time.</summary>
    Allow,
}

/// <summary>Which occurrences run if they were missed while no node could submit them.</summary>
internal enum CatchUpPolicy : byte
{
    /// <summary>Only the latest missed occurrence runs.</summary>
    Latest,

    /// <summary>All missed occurrences run, in order.</summary>
    All,

    /// <summary>No missed occurrence runs.</summary>
    None,
}

/// <summary>A range of a schedule's occurrences in Unix milliseconds, which excludes <c>AfterMs</c> and includes <c>ToMs</c>.</summary>
internal readonly record struct TickRange(long AfterMs, long ToMs)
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

/// <summary>Records which of a schedule's occurrences have been handled, so that any owner can continue from there.</summary>
/// <param name="TickMs">The time of the last occurrence that was handled.</param>
/// <param name="Run">The last run, or zero if there is none.</param>
/// <param name="Skipped">
/// The number of occurrences that started no run because of an overlap, or because they were too late to catch up.
/// </param>
/// <param name="IsQueueing">
/// True while occurrences are late because they are waiting for a run to finish. They don't count as missed.
/// </param>
/// <param name="Backfill">The timestamp that identifies the backfill to which <paramref name="BackfilledMs"/> belongs.</param>
/// <param name="BackfilledMs">The time of the last occurrence that the backfill has handled.</param>
internal readonly record struct ScheduleProgress(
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
/// Describes a schedule to clients. <paramref name="Backfill"/> is the remaining range of a backfill, and <paramref name="Problem"/> is the
/// reason why the current occurrence is waiting.
/// </summary>
internal sealed record ScheduleView(
    string Name, string Workflow, ScheduleTiming Timing, bool IsPaused, ScheduleProgress Progress, TickRange Backfill, string SavedBy,
    string Problem)
{
    /// <summary>The labels of the schedule's runs, each as <c>name=value</c>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The newest run. It has the default value if there is no run.</summary>
    internal LastRun LastRun { get; init; }

    /// <summary>True if the schedule is paused only because its application no longer declares it.</summary>
    internal bool IsUndeclared { get; init; }

    /// <summary>The schedule's namespace. It is set only in a list that covers all namespaces.</summary>
    internal string Namespace { get; init; } = "";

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
            static view => view.Labels.Count > 0,
            static (ref to, view) => to.WriteTexts(view.Labels),
            static (ref from, view) => view with { Labels = from.ReadTexts() })
        .Then(
            static view => view.LastRun != default,
            static (ref to, view) => view.LastRun.Write(ref to),
            static (ref from, view) => view with { LastRun = LastRun.Read(ref from) })
        .Then(
            static view => view.IsUndeclared,
            static (ref to, view) => to.Write(view.IsUndeclared),
            static (ref from, view) => view with { IsUndeclared = from.ReadBoolean() })
        .Then(
            static view => view.Namespace.Length > 0,
            static (ref to, view) => to.Write(view.Namespace),
            static (ref from, view) => view with { Namespace = from.ReadText() });
}
