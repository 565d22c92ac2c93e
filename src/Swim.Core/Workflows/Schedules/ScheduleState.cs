using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Schedules;

/// <summary>
/// The next occurrence of a schedule. <c>OccurrenceMs</c> is its nominal time, and <c>AtMs</c> is the time to handle it, which includes
/// jitter. If <c>MustQueue</c> is true, it waits for the previous run regardless of the overlap policy.
/// </summary>
internal readonly record struct DueTick(long TickMs, long AtMs, bool IsInLine, bool IsBackfill = false)
{
    /// <summary>
    /// The time since which this node has planned the schedule without interruption. An earlier occurrence fell into an outage or a
    /// takeover.
    /// </summary>
    public long PlannedSinceMs { get; init; }

    /// <summary>The number of occurrences that were missed between the last handled one and this one.</summary>
    public long Missed { get; init; }
}

/// <summary>
/// A snapshot of a schedule, derived from its cells and the current time. It determines which occurrence is next, applying the pause,
/// backfill, jitter and catch-up policy, and builds the submission for an occurrence. All times are in Unix milliseconds.
/// </summary>
internal sealed class ScheduleState(ReplicaCall call, WorkflowCells cells, StoredSchedule stored)
{
    /// <summary>An occurrence counts as missed if it is this late after its maximum jitter. A takeover by another node is faster.</summary>
    public const long LateMs = 30_000;

    // An occurrence that doesn't have to wait starts its run within this time after its jitter.
    private const long PromptMs = 1_000;

    // How long a delayed run may take before the overlap policy applies. It is well below `MissedAfterMs`, because an occurrence that
    // counts as missed waits for any run.
    private const long HeldUpRunMs = 10_000;

    // The number of occurrences whose jitter is checked individually. An occurrence every second with a jitter of an hour needs about 75.
    private const int JitteredMax = 512;

    private readonly Cell? _pause = cells.Find(CellKind.Paused, default);
    private readonly Cell? _backfill = cells.Find(CellKind.Backfill, default);

    public WorkflowCells Cells => cells;

    public StoredSchedule Stored => stored;

    public string Namespace => cells.Submission!.Namespace;

    public ScheduleProgress Progress { get; } =
        ProgressCells.Read(cells, stored.SinceMs, FutureMs(call), cells.Find(CellKind.Backfill, default)?.Timestamp.Value);

    public bool IsPaused => _pause is not null && CellPayloads.Read(_pause, static (ref from) => from.ReadBoolean());

    /// <summary>
    /// The times of the schedule's occurrences. Null if this node can't parse the cron expression or doesn't know the time zone.
    /// </summary>
    public ScheduleTicks? Ticks => field ??= call.Settings.TicksOf(stored.Timing.Cron, stored.Timing.Zone);

    /// <summary>The time after which occurrences have yet to be handled.</summary>
    public long FromMs => Math.Max(Math.Max(Past(Progress.TickMs), stored.SinceMs), Past(_pause?.Timestamp.PhysicalMs ?? 0));

    private long NowMs => call.Now.WallMs;

    // The remaining range of the backfill, or the default value if nothing remains.
    private TickRange Backfill
    {
        get
        {
            if (_backfill is null) return default;
            var range = CellPayloads.Read(_backfill, TickRange.Read);
            if (Progress.Backfill == _backfill.Timestamp.Value) range = range with { AfterMs = Progress.BackfilledMs };
            return Ticks?.Next(range.AfterMs) <= range.ToMs ? range : default;
        }
    }

    public static ScheduleState? Of(ReplicaCall call, CellStore store, WorkflowId id) =>
        store.Find(id) is { IsSetAside: false } cells && StoredSchedule.Of(cells) is { } stored
        && DefinitionValue.IsPossibleName(stored.Name) && DefinitionValue.IsPossibleName(cells.Submission!.Namespace)
            ? new(call, cells, stored)
            : null;

    public ScheduleView View(string problem, long missed) =>
        new(stored.Name, stored.Workflow, stored.Timing, IsPaused, Skipping(missed), Backfill, stored.By.Name, problem)
        {
            Labels = cells.BytesOf(stored.Definition) is { } definition ? CanonicalWorkflow.LabelsOf(definition.Span) : [],
            LastRun = LastRunCell.Read(cells, Progress.Run),
        };

    /// <summary>
    /// Returns the next occurrence to handle, or null. A backfill continues whenever no regular occurrence is due, even during a pause.
    /// </summary>
    public DueTick? Next()
    {
        var (regular, past) = (IsPaused ? null : NextRegular(), Backfill);
        if (past == default) return regular;
        return regular?.AtMs <= NowMs
            ? regular.Value with { IsInLine = true }
            : new DueTick(Ticks!.Next(past.AfterMs)!.Value, NowMs, true, true);
    }

    /// <summary>
    /// Returns true if the occurrence should wait for the open run instead of applying the overlap policy. That requires the catch-up
    /// policy <c>all</c>, and an overlap that may be due only to an outage. The occurrences from that outage wait for each other. Any other
    /// delayed run gets only a short time to finish, so that the policy still applies to a run that is slow or hangs.
    /// </summary>
    public bool IsCatchingUp(DueTick due, long runCreatedMs)
    {
        if (stored.Timing.CatchUp != CatchUpPolicy.All) return false;
        var cancels = stored.Timing.Overlap == OverlapPolicy.CancelRunning;
        var periodMs = due.TickMs - Progress.TickMs;
        // An occurrence that counts as missed waits for any run. If the runs are too slow to catch up, all later occurrences would then be
        // missed too. So the overlap policy applies just before that point.
        var isNearlyMissed = NowMs - due.TickMs - stored.Timing.JitterMs >= LateMs - (3 * PromptMs);
        if (isNearlyMissed && NowMs - runCreatedMs >= (cancels ? periodMs / 2 : periodMs * 3 / 4)) return false;
        if (due.AtMs < due.PlannedSinceMs) return runCreatedMs >= due.AtMs || NowMs - due.PlannedSinceMs < HeldUpRunMs;
        var beganLate = runCreatedMs - Progress.TickMs - stored.Timing.JitterMs >= PromptMs;
        // If each run that hangs got a whole period, the occurrences that cancel those runs would stay late forever.
        var graceMs = periodMs / (cancels ? 2 : 1);
        return beganLate && NowMs - runCreatedMs < Math.Min(HeldUpRunMs, graceMs);
    }

    /// <summary>Returns the progress after an occurrence has been handled, either with a run or by skipping it.</summary>
    public ScheduleProgress After(DueTick due, WorkflowId? run)
    {
        var next = run is { } id ? Skipping(due.Missed) with { Run = id } : Skipping(due.Missed + 1);
        return due.IsBackfill
            ? next with { Backfill = _backfill!.Timestamp.Value, BackfilledMs = due.TickMs }
            : next with { TickMs = due.TickMs, IsQueueing = Progress.IsQueueing && Ticks!.Next(due.TickMs) <= NowMs };
    }

    /// <summary>
    /// Returns the IDs that the runs of other occurrences would have, if those were next in turn. An owner may have submitted such a run,
    /// and crashed before recording it.
    /// </summary>
    public IEnumerable<WorkflowId> Unnoted(DueTick due)
    {
        if (Ticks!.Next(FromMs) is { } next && next != due.TickMs && !IsPaused && StartOf(next) <= NowMs && RunOf(next) is { } regular)
            yield return regular;
        if (!due.IsBackfill && Backfill is var past && past != default && RunOf(Ticks.Next(past.AfterMs)!.Value) is { } backfilled)
            yield return backfilled;
    }

    /// <summary>Builds the submission for an occurrence. Returns null while a part of the document or input hasn't arrived.</summary>
    public SubmitCommand? Submission(string tick)
    {
        if (cells.BytesOf(stored.Definition) is not { } definition || cells.BytesOf(stored.Input) is not { } input) return null;
        var (@namespace, key) = (cells.Submission!.Namespace, Timetables.KeyOf(stored.Name, tick));
        var id = WorkflowId.FromKey(@namespace, key, definition.Span, input.Span);
        return new SubmitCommand(id, @namespace, key, definition, input, AckLevel.K)
        {
            By = stored.By == StoredSchedule.Nobody ? null : stored.By,
            Zone = ZoneAt(Timetables.TickOf(key) ?? NowMs),
            Terms = stored.Terms is { } terms ? new JobTerms { Headers = terms.Headers, FailureHandler = terms.FailureHandler } : null,
        };
    }

    private static long FutureMs(ReplicaCall call) => call.Now.WallMs + HybridLogicalClock.HoldAheadMs;

    private ScheduleProgress Skipping(long count) => Progress with { Skipped = Math.Min(Progress.Skipped + count, Packed.CountMax) };

    // Only a wrong clock puts an occurrence or a resume in the future. The schedule then continues with the occurrences that don't count as
    // missed.
    private long Past(long ms) => ms > FutureMs(call) ? NowMs - stored.Timing.JitterMs - LateMs : ms;

    // The zone is omitted while an older member would plan the run without it, because a run must read the same values on every owner.
    private RunZone? ZoneAt(long unixMs) => Ticks is { } ticks && NeededLevel.WhyNot(call, RunZone.Level) is null
        ? new RunZone(ticks.Zone, ticks.OffsetMinutesAt(unixMs))
        : null;

    private WorkflowId? RunOf(long tick) => Submission(MomentText.Of(tick))?.Id;

    // Occurrences are handled in order, so one may have to wait for the jitter of an earlier one. That doesn't make it count as missed.
    private DueTick? NextRegular()
    {
        var (timing, missedBefore) = (stored.Timing, NowMs - stored.Timing.JitterMs - LateMs);
        if (FirstInWindow(FromMs) is not { } tick) return null;
        if (tick >= missedBefore || (Progress.IsQueueing && timing.Overlap == OverlapPolicy.Queue)) return At(tick, false);
        return timing.CatchUp switch
        {
            CatchUpPolicy.All => At(tick, isInLine: true),
            CatchUpPolicy.Latest => At(Latest(tick), isInLine: false),
            _ => FirstInWindow(missedBefore - 1) is { } fresh ? At(fresh, isInLine: false) : null,
        };
    }

    // Returns the first occurrence after the given time that is still within the catch-up window.
    private long? FirstInWindow(long afterMs)
    {
        var (timing, graceMs) = (stored.Timing, (long)call.Settings.Forgetting.Grace.TotalMilliseconds);
        var windowMs = timing.WindowMs == 0 ? graceMs : Math.Min(graceMs, Math.Max(LateMs, timing.WindowMs));
        var tick = Ticks?.Next(Math.Max(afterMs, NowMs - timing.JitterMs - windowMs));

        // A run that was deleted immediately keeps its key only for the grace period, so an older occurrence could run twice.
        for (var looks = 0; tick is { } old && NowMs - StartOf(old) >= graceMs; looks++)
            tick = Ticks!.Next(looks < JitteredMax ? old : NowMs - graceMs);
        return tick;
    }

    // Returns the last occurrence that would have started by now. It uses binary search, because a long outage can span many occurrences.
    private long Latest(long missed)
    {
        var startedBy = NowMs - stored.Timing.JitterMs;
        for (var upTo = startedBy; missed < upTo;)
        {
            var middle = missed + ((upTo - missed) / 2);
            if (Ticks!.Next(middle) is { } later && later <= startedBy) missed = later;
            else upTo = middle;
        }

        return Ticks!.After(missed).Take(JitteredMax).TakeWhile(tick => StartOf(tick) <= NowMs).LastOrDefault(missed);
    }

    private DueTick At(long tick, bool isInLine) => new(tick, StartOf(tick), isInLine);

    // Adds the jitter, which is a hash, so that every node computes the same time.
    private long StartOf(long tick) => tick + (long)(StableHash.Of(cells.Id.Place, (ulong)tick) % (ulong)(stored.Timing.JitterMs + 1));
}
