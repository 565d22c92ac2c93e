using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The base type of the notices that report that a schedule didn't start a run that was due. <see cref="AtMs"/> is the time at which the
/// node detected it.
/// </summary>
internal abstract record ScheduleNotice(string Namespace, string Schedule, long AtMs) : Notice;

/// <summary>
/// Reports that an occurrence (a tick of the schedule) was skipped because the earlier <paramref name="Run"/> had not finished.
/// </summary>
internal sealed record TickOverlapped(string Namespace, string Schedule, long AtMs, WorkflowId Run)
    : ScheduleNotice(Namespace, Schedule, AtMs);

/// <summary>Reports that occurrences were skipped because they were too late for the catch-up policy or its window.</summary>
internal sealed record TicksMissed(string Namespace, string Schedule, long AtMs, int Count) : ScheduleNotice(Namespace, Schedule, AtMs);

/// <summary>Reports that the run for an occurrence has been unable to start for over an hour, and why.</summary>
internal sealed record TickHeld(string Namespace, string Schedule, long AtMs, string Reason) : ScheduleNotice(Namespace, Schedule, AtMs);
