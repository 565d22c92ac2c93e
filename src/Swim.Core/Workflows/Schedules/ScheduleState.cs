using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The next occurrence of a schedule. <c>OccurrenceMs</c> is its nominal time, and <c>AtMs</c> is the time to handle it, which includes
/// jitter. If <c>MustQueue</c> is true, it waits for the previous run regardless of the overlap policy. <c>IsBackfill</c> is true if it
/// belongs to a backfill, a request to run a range of past occurrences.
/// </summary>
internal readonly record struct DueOccurrence(long OccurrenceMs, long AtMs, bool MustQueue, bool IsBackfill = false)
{
    /// <summary>
    /// The time since which this node has been responsible for firing the schedule, without interruption. An occurrence before this time
    /// was due during an outage, or before this node took over from another.
    /// </summary>
    public long PlannedSinceMs { get; init; }

    /// <summary>The number of occurrences that were missed between the last handled one and this one.</summary>
    public long Missed { get; init; }
}

/// <summary>
/// A snapshot of a schedule, derived from its cells and the current time. It determines which occurrence is next, applying the pause,
/// backfill, jitter and catch-up policy, and builds the submission for an occurrence. All times are in Unix milliseconds.
/// </summary>
internal sealed class ScheduleState(TurnContext turn, CellStore store, WorkflowCells cells, StoredSchedule stored)
{
    /// <summary>
    /// An occurrence counts as missed if it is this late after its maximum jitter. Failover to another node takes less time, so it causes
    /// no missed occurrences.
    /// </summary>
    public const long MissedAfterMs = 30_000;

    /// <summary>The longest catch-up window, which is also the default. It limits the backlog after an outage or a clock error.</summary>
    public const long WindowMaxMs = 90 * TimeSpan.MillisecondsPerDay;

    // An occurrence that doesn't have to wait starts its run within this time after its jitter.
    private const long PromptMs = 1_000;

    // How long a delayed run may take before the overlap policy applies. It is well below `MissedAfterMs`, because an occurrence that
    // counts as missed waits for any run.
    private const long DelayedRunGraceMs = 10_000;

    // The number of occurrences whose jitter is checked individually. An occurrence every second with a jitter of an hour needs about 75.
    private const int JitterChecksMax = 512;

    private readonly Cell? _pause = cells.Find(CellKind.Paused, default);
    private readonly Cell? _undeclared = cells.Find(CellKind.Paused, UndeclaredSubkey);
    private readonly Cell? _backfill = cells.Find(CellKind.Backfill, default);

    /// <summary>
    /// The subkey of the pause for a schedule that its application no longer declares. That pause has a register of its own, so that ending
    /// it can never overwrite an operator's pause.
    /// </summary>
    public static Subkey UndeclaredSubkey => new(1);

    public WorkflowCells Cells => cells;

    public StoredSchedule Stored => stored;

    public string Namespace => cells.Submission!.Namespace;

    public ScheduleProgress Progress { get; } =
        ProgressCells.Read(cells, stored.SinceMs, FutureThresholdMs(turn), cells.Find(CellKind.Backfill, default)?.Timestamp.Value);

    public bool IsPaused => IsPausedByOperator || IsUndeclared;

    public bool IsPausedByOperator => IsSet(_pause);

    /// <summary>True if the schedule was paused because its application no longer declares it.</summary>
    public bool IsUndeclared => IsSet(_undeclared);

    /// <summary>
    /// The times of the schedule's occurrences. Null if this node can't parse the cron expression or doesn't know the time zone.
    /// </summary>
    public ScheduleTicks? Occurrences => field ??= turn.Settings.TicksOf(stored.Timing.Cron, stored.Timing.Zone);

    /// <summary>
    /// The time after which occurrences have yet to be handled. It is the latest of the last handled occurrence, the time at which the
    /// timing was set, and the last pause or resume.
    /// </summary>
    public long HandledUntilMs => Math.Max(
        Math.Max(ClampToPast(Progress.TickMs), stored.SinceMs),
        Math.Max(ClampToPast(_pause?.Timestamp.PhysicalMs ?? 0), ClampToPast(_undeclared?.Timestamp.PhysicalMs ?? 0)));

    /// <summary>
    /// The time up to which the catch-up policy has given up on occurrences that the progress doesn't cover yet, or null if there are none.
    /// </summary>
    public long? SkippedUntilMs =>
        Math.Min(NextRegular()?.OccurrenceMs ?? NowMs, NowMs) - 1 is var untilMs && Occurrences?.Next(HandledUntilMs) <= untilMs
            ? untilMs
            : null;

    private long NowMs => turn.Now.WallMs;

    private long GraceMs => (long)turn.Settings.Forgetting.Grace.TotalMilliseconds;

    // Below level 7, an occurrence is skipped after the grace period without any record. So those that were that old when the level rose
    // stay skipped. This is null below that level.
    private long? SkippedByOldRuleUntilMs => store.System.Level.ActiveSinceMs(ClusterVersion.V7) - GraceMs;

    // The remaining range of the backfill, or the default value if nothing remains.
    private TickRange Backfill
    {
        get
        {
            if (_backfill is null) return default;
            var range = CellPayloads.Read(_backfill, TickRange.Read);
            if (Progress.Backfill == _backfill.Timestamp.Value) range = range with { AfterMs = Progress.BackfilledMs };
            return Occurrences?.Next(range.AfterMs) <= range.ToMs ? range : default;
        }
    }

    public static ScheduleState? Of(TurnContext turn, CellStore store, WorkflowId id) =>
        store.Find(id) is { IsQuarantined: false } cells && StoredSchedule.Of(cells) is { } stored
        && DefinitionValue.IsPossibleName(stored.Name) && DefinitionValue.IsPossibleName(cells.Submission!.Namespace)
            ? new(turn, store, cells, stored)
            : null;

    public ScheduleView View(string problem, long missed) =>
        new(stored.Name, stored.Workflow, stored.Timing, IsPaused, ProgressWithSkipped(missed), Backfill, stored.By.Name, problem)
        {
            Labels = cells.BytesOf(stored.Definition) is { } definition ? CanonicalWorkflow.LabelsOf(definition.Span) : [],
            LastRun = LastRunCell.Read(cells, Progress.Run),
            IsUndeclared = IsUndeclared && !IsPausedByOperator,
        };

    /// <summary>
    /// Returns the next occurrence to handle, or null. A backfill continues whenever no regular occurrence is due, even during a pause.
    /// </summary>
    public DueOccurrence? Next()
    {
        var (regular, backfill) = (IsPaused ? null : NextRegular(), Backfill);
        if (backfill == default) return regular;
        return regular?.AtMs <= NowMs
            ? regular.Value with { MustQueue = true }
            : new DueOccurrence(Occurrences!.Next(backfill.AfterMs)!.Value, NowMs, true, true);
    }

    /// <summary>
    /// Returns true if the occurrence should wait for the open (unfinished) run instead of applying the overlap policy. That requires the
    /// catch-up policy <c>all</c>, and an overlap that may be due only to an outage. The occurrences from that outage wait for each other.
    /// Any other delayed run gets only a short time to finish, so that the policy still applies to a run that is slow or hangs.
    /// </summary>
    public bool IsCatchingUp(DueOccurrence due, long runCreatedMs)
    {
        if (stored.Timing.CatchUp != CatchUpPolicy.All) return false;
        var cancels = stored.Timing.Overlap == OverlapPolicy.CancelRunning;
        var periodMs = due.OccurrenceMs - Progress.TickMs;
        // An occurrence that counts as missed waits for any run. If the runs are too slow to catch up, all later occurrences would then be
        // missed too. So the overlap policy applies just before that point.
        var isNearlyMissed = NowMs - due.OccurrenceMs - stored.Timing.JitterMs >= MissedAfterMs - (3 * PromptMs);
        if (isNearlyMissed && NowMs - runCreatedMs >= (cancels ? periodMs / 2 : periodMs * 3 / 4)) return false;

        // The occurrence was due during an outage. It waits for a run that was created after that due time, and only briefly for an older
        // run.
        if (due.AtMs < due.PlannedSinceMs) return runCreatedMs >= due.AtMs || NowMs - due.PlannedSinceMs < DelayedRunGraceMs;

        // Otherwise, the occurrence waits only for a run that started late, and only for a limited time.
        var beganLate = runCreatedMs - Progress.TickMs - stored.Timing.JitterMs >= PromptMs;
        // If each run that hangs got a whole period, the occurrences that cancel those runs would stay late forever.
        var graceMs = periodMs / (cancels ? 2 : 1);
        return beganLate && NowMs - runCreatedMs < Math.Min(DelayedRunGraceMs, graceMs);
    }

    /// <summary>Returns the progress after an occurrence has been handled, either with a run or by skipping it.</summary>
    public ScheduleProgress ProgressAfter(DueOccurrence due, WorkflowId? run)
    {
        var next = run is { } id ? ProgressWithSkipped(due.Missed) with { Run = id } : ProgressWithSkipped(due.Missed + 1);
        return due.IsBackfill
            ? next with { Backfill = _backfill!.Timestamp.Value, BackfilledMs = due.OccurrenceMs }
            : next with { TickMs = due.OccurrenceMs, IsQueueing = Progress.IsQueueing && Occurrences!.Next(due.OccurrenceMs) <= NowMs };
    }

    /// <summary>
    /// Returns the IDs that the runs of the next unhandled regular occurrence and the next backfill occurrence would have, apart from
    /// <c>due</c> itself. Another node may have submitted such a run, and crashed before recording it.
    /// </summary>
    public IEnumerable<WorkflowId> PossiblyUnrecordedRuns(DueOccurrence due)
    {
        if (Occurrences!.Next(HandledUntilMs) is { } next && next != due.OccurrenceMs && !IsPaused && JitteredStartOf(next) <= NowMs
            && RunIdOf(next) is { } regular)
            yield return regular;
        if (!due.IsBackfill && Backfill is var backfill && backfill != default
            && RunIdOf(Occurrences.Next(backfill.AfterMs)!.Value) is { } backfilled)
            yield return backfilled;
    }

    /// <summary>Builds the submission for an occurrence. Returns null while a part of the document or input hasn't arrived.</summary>
    public SubmitCommand? BuildSubmission(string occurrence)
    {
        if (cells.BytesOf(stored.Definition) is not { } definition || cells.BytesOf(stored.Input) is not { } input) return null;
        var (@namespace, key) = (cells.Submission!.Namespace, Timetables.RunKeyOf(stored.Name, occurrence));
        var id = WorkflowId.FromKey(@namespace, key, definition.Span, input.Span);
        return new SubmitCommand(id, @namespace, key, definition, input, AckLevel.K)
        {
            By = stored.By == StoredSchedule.Anonymous ? null : stored.By,
            Zone = ZoneAt(Timetables.OccurrenceOf(key) ?? NowMs),
            Options = stored.Options is not { } options ? null : new SubmissionOptions
            {
                Headers = options.Headers,
                FailureHandler = options.FailureHandler,
                IsConsistencyUnknown = options.IsConsistencyUnknown,
            },
        };
    }

    // Any stored time beyond this threshold is further ahead than the tolerated clock error.
    private static long FutureThresholdMs(TurnContext turn) => turn.Now.WallMs + HybridLogicalClock.HoldAheadMs;

    private static bool IsSet(Cell? flag) => flag is not null && CellPayloads.Read(flag, static (ref from) => from.ReadBoolean());

    private ScheduleProgress ProgressWithSkipped(long count) =>
        Progress with { Skipped = Math.Min(Progress.Skipped + count, Packed.CountMax) };

    // Only a wrong clock puts an occurrence or a resume in the future. The schedule then continues with the occurrences that don't count as
    // missed.
    private long ClampToPast(long ms) => ms > FutureThresholdMs(turn) ? NowMs - stored.Timing.JitterMs - MissedAfterMs : ms;

    private RunZone? ZoneAt(long unixMs) =>
        Occurrences is { } occurrences ? new RunZone(occurrences.Zone, occurrences.OffsetMinutesAt(unixMs)) : null;

    private WorkflowId? RunIdOf(long occurrenceMs) => BuildSubmission(Rfc3339Text.Format(occurrenceMs))?.Id;

    // Occurrences are handled in order, so one may have to wait for the jitter of an earlier one. That doesn't make it count as missed.
    private DueOccurrence? NextRegular()
    {
        var (timing, missedBefore) = (stored.Timing, NowMs - stored.Timing.JitterMs - MissedAfterMs);
        var first = FirstInWindow(HandledUntilMs);
        if ((first is null || first > NowMs) && NewestBeyondWindow() is { } overdue)
            return OccurrenceAt(overdue, mustQueue: timing.CatchUp == CatchUpPolicy.All);
        if (first is not { } occurrenceMs) return null;
        if (occurrenceMs >= missedBefore || (Progress.IsQueueing && timing.Overlap == OverlapPolicy.Queue))
            return OccurrenceAt(occurrenceMs, false);
        return timing.CatchUp switch
        {
            CatchUpPolicy.All => OccurrenceAt(occurrenceMs, mustQueue: true),
            CatchUpPolicy.Latest => OccurrenceAt(LatestStarted(occurrenceMs), mustQueue: false),
            _ => FirstInWindow(missedBefore - 1) is { } fresh ? OccurrenceAt(fresh, mustQueue: false) : null,
        };
    }

    // Returns the newest unhandled occurrence in the past, which runs at any age unless the schedule's settings rule that out.
    private long? NewestBeyondWindow()
    {
        if (stored.Timing is not { WindowMs: 0, CatchUp: not CatchUpPolicy.None } || SkippedByOldRuleUntilMs is not { } skippedMs)
            return null;
        return Occurrences?.Next(Math.Max(HandledUntilMs, skippedMs)) is { } missed && missed <= NowMs ? LatestStarted(missed) : null;
    }

    // Returns the first occurrence after the given time that is still within the catch-up window.
    private long? FirstInWindow(long afterMs)
    {
        var (timing, limitMs) = (stored.Timing, Math.Max(GraceMs, Math.Min(WindowMaxMs, NowMs - (SkippedByOldRuleUntilMs ?? NowMs))));
        var windowMs = timing.WindowMs == 0 ? limitMs : Math.Min(limitMs, Math.Max(MissedAfterMs, timing.WindowMs));
        var occurrenceMs = Occurrences?.Next(Math.Max(afterMs, NowMs - timing.JitterMs - windowMs));

        // Jitter doesn't extend the window beyond its limit.
        for (var checks = 0; occurrenceMs is { } old && NowMs - JitteredStartOf(old) >= limitMs; checks++)
            occurrenceMs = Occurrences!.Next(checks < JitterChecksMax ? old : NowMs - limitMs);
        return occurrenceMs;
    }

    // Returns the last occurrence that would have started by now. It uses binary search, because a long outage can span many occurrences.
    private long LatestStarted(long missed)
    {
        var startedBy = NowMs - stored.Timing.JitterMs;
        for (var upTo = startedBy; missed < upTo;)
        {
            var middle = missed + ((upTo - missed) / 2);
            if (Occurrences!.Next(middle) is { } later && later <= startedBy) missed = later;
            else upTo = middle;
        }

        return Occurrences!.After(missed).Take(JitterChecksMax).TakeWhile(occurrenceMs => JitteredStartOf(occurrenceMs) <= NowMs)
            .LastOrDefault(missed);
    }

    private DueOccurrence OccurrenceAt(long occurrenceMs, bool mustQueue) => new(occurrenceMs, JitteredStartOf(occurrenceMs), mustQueue);

    // Adds the jitter, which is a hash, so that every node computes the same time.
    private long JitteredStartOf(long occurrenceMs) =>
        occurrenceMs + (long)(StableHash.Of(cells.Id.Place, (ulong)occurrenceMs) % (ulong)(stored.Timing.JitterMs + 1));
}
