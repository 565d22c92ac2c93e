using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows;

namespace Swim.Core.Schedules;

/// <summary>The next tick of a schedule, when to handle it, and whether it waits for the last run whatever the policy is.</summary>
internal readonly record struct DueTick(long TickMs, long AtMs, bool IsInLine, bool IsBackfill = false)
{
    /// <summary>Since when this node has fired the schedule without a break. An earlier tick fell into a stop or a takeover.</summary>
    public long PlannedSinceMs { get; init; }

    /// <summary>How many occurrences were passed over between the last handled one and this one.</summary>
    public long Missed { get; init; }
}

/// <summary>What follows from the cells of a schedule at one moment.</summary>
internal sealed class ScheduleState(ReplicaCall call, WorkflowCells cells, StoredSchedule stored)
{
    /// <summary>A tick that is later than this after its longest jitter was missed. A takeover is quicker.</summary>
    public const long LateMs = 30_000;

    // A tick that need not wait has its run within this time after its jitter.
    private const long PromptMs = 1_000;

    // This is well below LateMs, since a tick that counts as missed waits for any run.
    private const long HeldUpRunMs = 10_000;

    // So many ticks are looked at one by one for their jitter. Of a tick each second with a jitter of an hour, about 75 are needed.
    private const int JitteredMax = 512;

    private readonly Cell? _pause = cells.Find(CellKind.Paused, default);
    private readonly Cell? _backfill = cells.Find(CellKind.Backfill, default);

    public WorkflowCells Cells => cells;

    public StoredSchedule Stored => stored;

    public string Namespace => cells.Submission!.Namespace;

    public ScheduleProgress Progress { get; } =
        ProgressCells.Read(cells, stored.SinceMs, FutureMs(call), cells.Find(CellKind.Backfill, default)?.Timestamp.Value);

    public bool IsPaused => _pause is not null && CellPayloads.Read(_pause, static (ref from) => from.ReadBoolean());

    /// <summary>Null where this node cannot read the cron or the zone.</summary>
    public ScheduleTicks? Ticks => field ??= call.Settings.TicksOf(stored.Timing.Cron, stored.Timing.Zone);

    /// <summary>The time after which occurrences have yet to be handled.</summary>
    public long FromMs => Math.Max(Math.Max(Past(Progress.TickMs), stored.SinceMs), Past(_pause?.Timestamp.PhysicalMs ?? 0));

    private long NowMs => call.Now.WallMs;

    // What is left of the backfill; zero for nothing.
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

    /// <summary>A backfill goes on while no regular tick is due, also during a pause.</summary>
    public DueTick? Next()
    {
        var (regular, past) = (IsPaused ? null : NextRegular(), Backfill);
        if (past == default) return regular;
        return regular?.AtMs <= NowMs
            ? regular.Value with { IsInLine = true }
            : new DueTick(Ticks!.Next(past.AfterMs)!.Value, NowMs, true, true);
    }

    /// <summary>
    /// True where all ticks are to be caught up, and this one may meet an open run only because of a stop. The ticks of that stop wait for
    /// each other. Any other run that was held up gets a moment to end, so that one which is slow or hangs still meets the overlap policy.
    /// </summary>
    public bool IsCatchingUp(DueTick due, long runCreatedMs)
    {
        if (stored.Timing.CatchUp != CatchUpPolicy.All) return false;
        var cancels = stored.Timing.Overlap == OverlapPolicy.CancelRunning;
        var periodMs = due.TickMs - Progress.TickMs;
        // A tick that counts as missed waits for any run. Behind runs too slow to gain time, all later ticks would then be missed too.
        var isNearlyMissed = NowMs - due.TickMs - stored.Timing.JitterMs >= LateMs - (3 * PromptMs);
        if (isNearlyMissed && NowMs - runCreatedMs >= (cancels ? periodMs / 2 : periodMs * 3 / 4)) return false;
        if (due.AtMs < due.PlannedSinceMs) return runCreatedMs >= due.AtMs || NowMs - due.PlannedSinceMs < HeldUpRunMs;
        var beganLate = runCreatedMs - Progress.TickMs - stored.Timing.JitterMs >= PromptMs;
        // With a whole period for each run that hangs, the ticks that cancel them would stay late for ever.
        var graceMs = periodMs / (cancels ? 2 : 1);
        return beganLate && NowMs - runCreatedMs < Math.Min(HeldUpRunMs, graceMs);
    }

    /// <summary>The progress once a tick is handled, with a run or without.</summary>
    public ScheduleProgress After(DueTick due, WorkflowId? run)
    {
        var next = run is { } id ? Skipping(due.Missed) with { Run = id } : Skipping(due.Missed + 1);
        return due.IsBackfill
            ? next with { Backfill = _backfill!.Timestamp.Value, BackfilledMs = due.TickMs }
            : next with { TickMs = due.TickMs, IsQueueing = Progress.IsQueueing && Ticks!.Next(due.TickMs) <= NowMs };
    }

    /// <summary>The runs of other ticks that were next in turn. An owner may have submitted one and not come to note it.</summary>
    public IEnumerable<WorkflowId> Unnoted(DueTick due)
    {
        if (Ticks!.Next(FromMs) is { } next && next != due.TickMs && !IsPaused && StartOf(next) <= NowMs && RunOf(next) is { } regular)
            yield return regular;
        if (!due.IsBackfill && Backfill is var past && past != default && RunOf(Ticks.Next(past.AfterMs)!.Value) is { } backfilled)
            yield return backfilled;
    }

    /// <summary>Null while a part of the document is on its way.</summary>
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

    // Only a wrong clock puts a tick or a resume into the future. The schedule then goes on with the ticks that are not missed.
    private long Past(long ms) => ms > FutureMs(call) ? NowMs - stored.Timing.JitterMs - LateMs : ms;

    // An older member would plan the run without it, and a run must read the same values on every owner.
    private RunZone? ZoneAt(long unixMs) => Ticks is { } ticks && NeededLevel.WhyNot(call, RunZone.Level) is null
        ? new RunZone(ticks.Zone, ticks.OffsetMinutesAt(unixMs))
        : null;

    private WorkflowId? RunOf(long tick) => Submission(MomentText.Of(tick))?.Id;

    // Ticks go in order, so one may wait for the jitter of an earlier one. That does not make it missed.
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

    private long? FirstInWindow(long afterMs)
    {
        var (timing, graceMs) = (stored.Timing, (long)call.Settings.Forgetting.Grace.TotalMilliseconds);
        var windowMs = timing.WindowMs == 0 ? graceMs : Math.Min(graceMs, Math.Max(LateMs, timing.WindowMs));
        var tick = Ticks?.Next(Math.Max(afterMs, NowMs - timing.JitterMs - windowMs));

        // A run that was deleted at once keeps its key only for the grace period.
        for (var looks = 0; tick is { } old && NowMs - StartOf(old) >= graceMs; looks++)
            tick = Ticks!.Next(looks < JitteredMax ? old : NowMs - graceMs);
        return tick;
    }

    // The last that would have started by now. By halving: a day has many seconds.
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

    // The same on every node.
    private long StartOf(long tick) => tick + (long)(StableHash.Of(cells.Id.Place, (ulong)tick) % (ulong)(stored.Timing.JitterMs + 1));
}
