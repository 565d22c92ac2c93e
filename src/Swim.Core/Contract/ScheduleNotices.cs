using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>A schedule did not start a run that was due. <see cref="AtMs"/> is when the node noticed it.</summary>
internal abstract record ScheduleNotice(string Namespace, string Schedule, long AtMs) : Notice;

/// <summary>An occurrence was skipped because <paramref name="Run"/> had not finished.</summary>
internal sealed record TickOverlapped(string Namespace, string Schedule, long AtMs, WorkflowId Run)
    : ScheduleNotice(Namespace, Schedule, AtMs);

/// <summary>Occurrences were skipped because they were too late for the catch-up policy or its window.</summary>
internal sealed record TicksMissed(string Namespace, string Schedule, long AtMs, int Count) : ScheduleNotice(Namespace, Schedule, AtMs);

/// <summary>An occurrence has been waiting for over an hour.</summary>
internal sealed record TickHeld(string Namespace, string Schedule, long AtMs, string Reason) : ScheduleNotice(Namespace, Schedule, AtMs);
