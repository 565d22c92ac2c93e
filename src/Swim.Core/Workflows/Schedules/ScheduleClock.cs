using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Fires the occurrences of the schedules (recurring jobs) that this node plans. Several nodes store each schedule, but only one of them,
/// its planner, fires it. This class orders the schedules by the time of their next check, and starts an <c>OccurrenceFiring</c> for each
/// one that is due. Schedules that other nodes plan cost no time until this node takes them over. See docs/internals/execution.md.
/// </summary>
internal sealed class ScheduleClock(
    TurnContext turn, CellStore store, RunWriter writes, PlannerRole plannerRole, SlotOfferTable offers, CommandSender send)
{
    // The limit on the total weight of the occurrences in progress. An occurrence weighs 1, plus 1 for every `BytesPerWeight` of its
    // document and input.
    private const int FiringWeightMax = 512;
    private const int BytesPerWeight = 16 * 1024;
    private const int ChecksPerTurnMax = 1_024;
    private const long RetryDelayMs = 500;
    private const long BlockedNoticeAfterMs = 3_600_000;

    // Counting this many missed occurrences uses up one check, which keeps a turn short after a long outage.
    private const int MissedPerCheck = 32;

    private readonly SortedSet<(long AtMs, WorkflowId Id)> _byNextCheck = [];
    private readonly SortedDictionary<WorkflowId, Entry> _entries = [];
    private readonly SortedSet<WorkflowId> _plannedElsewhere = [];
    private readonly ClockJumpDetector _jumps = new();
    private int _firingWeight;

    public ScheduleIndex Index { get; } = new(store);

    /// <summary>The time of the next check of any schedule, in Unix milliseconds, or <c>long.MaxValue</c> if there is none.</summary>
    public long NextMs => _byNextCheck.Count == 0 ? long.MaxValue : _byNextCheck.Min.AtMs;

    /// <summary>Like <c>NextMs</c>, but ignores schedules whose due occurrence is blocked and is only being retried.</summary>
    public long NextOccurrenceMs => _byNextCheck.Where(check => _entries[check.Id].Problem is null).Select(static check => check.AtMs)
        .FirstOrDefault(long.MaxValue);

    public static bool IsSchedule(WorkflowId id) => ScheduleVersions.IsSchedule(id);

    /// <summary>Queues a schedule for an immediate check, because one of its cells has changed.</summary>
    public void OnChanged(WorkflowId id)
    {
        if (!_entries.TryGetValue(id, out var entry)) _entries[id] = entry = new Entry();
        _plannedElsewhere.Remove(id);
        Index.OnChanged(id);
        if (!entry.IsFiring) ScheduleCheck(id, entry, 0);
    }

    /// <summary>Checks which schedules this node has taken over, after the set of buckets that it plans may have changed.</summary>
    public void Reevaluate()
    {
        foreach (var id in _plannedElsewhere.Where(id => !IsPlannedElsewhere(id)).ToList()) OnChanged(id);
    }

    public ScheduleView ViewOf(ScheduleState schedule) => schedule.View(schedule.Occurrences is null
        ? $"{turn.Placement.NameOf(turn.Self)} does not know the time zone {schedule.Stored.Timing.Zone}: upgrade that node."
        : _plannedElsewhere.Contains(schedule.Cells.Id) ? ""
        : _entries.GetValueOrDefault(schedule.Cells.Id)?.Problem ?? "",
        _entries.GetValueOrDefault(schedule.Cells.Id)?.Missed.PendingIn(schedule) ?? 0);

    /// <summary>
    /// Checks the schedules that are due. It runs in every turn (one pass of the node's event loop), so it also continues a schedule whose
    /// firing has just finished.
    /// </summary>
    public void FireDue()
    {
        // If the clock was set back by more than the tolerated error (`HoldAheadMs`), the next occurrences were computed from a time that
        // is still in the future. All schedules are then checked again.
        if (_jumps.TakeJumpMs(turn.Now) < -HybridLogicalClock.HoldAheadMs) _entries.Keys.ToList().ForEach(OnChanged);
        for (var checks = 0; checks < ChecksPerTurnMax && _firingWeight < FiringWeightMax && TakeDue() is { } id; checks++)
        {
            if (IsPlannedElsewhere(id)) MarkPlannedElsewhere(id);

            // `Check` fires or requeues the schedule. A schedule without a state, for example a deleted one, is dropped instead.
            else if (ScheduleState.Of(turn, store, id) is { } schedule) checks += Check(id, _entries[id], schedule) / MissedPerCheck;
            else if (_entries.Remove(id)) Index.Remove(id);
        }
    }

    private WorkflowId? TakeDue()
    {
        if (_byNextCheck.Count == 0 || (_byNextCheck.Min is var first && first.AtMs > turn.Now.WallMs)) return null;
        _byNextCheck.Remove(first);
        return first.Id;
    }

    private bool IsPlannedElsewhere(WorkflowId id) => !plannerRole.Plans(id) && store.Find(id) is not null;

    private void MarkPlannedElsewhere(WorkflowId id)
    {
        _plannedElsewhere.Add(id);
        _entries[id].PlannedSinceMs = null;
    }

    private bool IsServed(string tool) =>
        !WorkerTool.Is(tool) || offers.Directory.GroupsOn(turn.Placement.TakesTasks).Any(group => group.Slots > 0 && group.Has(tool));

    // Fires the schedule's next occurrence if it is due, or queues the next check. Returns the number of missed occurrences that it
    // counted.
    private int Check(WorkflowId id, Entry entry, ScheduleState schedule)
    {
        using var subjectScope = store.CurrentWork.BeginScope(new Subject(id, schedule.Stored.Name));

        // Without a next occurrence, the schedule is queued for a time that never comes.
        var due = schedule.Next() ?? new DueOccurrence(long.MaxValue, long.MaxValue, false);
        var missed = due.IsBackfill || schedule.IsPaused ? 0 : CountMissed(entry, schedule, Math.Min(due.OccurrenceMs, turn.Now.WallMs));
        if (!due.IsBackfill) due = due with { Missed = entry.Missed.PendingIn(schedule) };
        entry.PlannedSinceMs = Math.Min(entry.PlannedSinceMs ?? long.MaxValue, turn.Now.WallMs);
        if (due.AtMs > turn.Now.WallMs) ScheduleCheck(id, entry, due.AtMs).Problem = null;
        // An occurrence that had to wait may wait again, for example for owners that are cut off. Such retries get only half of the
        // capacity.
        else if (entry.Problem is not null && _firingWeight >= FiringWeightMax / 2)
            ScheduleCheck(id, entry, turn.Now.WallMs + RetryDelayMs);
        else Fire(id, entry, schedule, due with { PlannedSinceMs = entry.PlannedSinceMs.Value });
        return missed;
    }

    private int CountMissed(Entry entry, ScheduleState schedule, long beforeMs)
    {
        var alreadyCounted = entry.Missed.PendingIn(schedule);
        entry.Missed = entry.Missed.CountUntil(beforeMs, schedule);
        var count = (int)(entry.Missed.Count - alreadyCounted);
        if (count > 0) turn.Outbox.Notify(new TicksMissed(schedule.Namespace, schedule.Stored.Name, turn.Now.WallMs, count));
        return count;
    }

    private void Fire(WorkflowId id, Entry entry, ScheduleState schedule, DueOccurrence due)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !entry.IsFiring && (due.IsBackfill || due.OccurrenceMs > schedule.HandledUntilMs),
                "a schedule fires one occurrence at a time, and none that it has handled");
        }

        var weight = 1 + ((schedule.Stored.Definition.Length + schedule.Stored.Input.Length) / BytesPerWeight);
        (entry.IsFiring, _firingWeight) = (true, _firingWeight + weight);

        // A first try, or any try of a backfill, restarts the timer. An occurrence that has been blocked for over an hour is reported.
        if (entry.Problem is null || due.IsBackfill) entry.TriedSinceMs = turn.Now.WallMs;
        else if (turn.Now.WallMs - entry.TriedSinceMs > BlockedNoticeAfterMs && turn.Now.WallMs - due.PlannedSinceMs > BlockedNoticeAfterMs)
            turn.Outbox.Notify(new TickHeld(schedule.Namespace, schedule.Stored.Name, turn.Now.WallMs, entry.Problem));
        new OccurrenceFiring(turn, store, writes, send, schedule, due, OnDone) { IsServed = IsServed, MayWrite = MayWrite }.Begin();

        bool MayWrite() => plannerRole.HasCompleteReplica(schedule.Cells.Bucket);

        void OnDone(string? problem)
        {
            if (Assertions.Enabled) Assertions.Check(entry.IsFiring && _firingWeight >= weight, "each firing completes only once");
            (entry.IsFiring, entry.Problem, _firingWeight) = (false, problem, _firingWeight - weight);
            // The longer an occurrence has been tried, the less often it is retried. The delay doesn't depend on how overdue the occurrence
            // is, because a schedule with a short period would then never catch up.
            var retryDelayMs = Math.Clamp((turn.Now.WallMs - entry.TriedSinceMs) / 10, RetryDelayMs / 2, 10 * RetryDelayMs);
            ScheduleCheck(id, entry, problem is null ? 0 : turn.Now.WallMs + retryDelayMs);
        }
    }

    private Entry ScheduleCheck(WorkflowId id, Entry entry, long atMs)
    {
        _byNextCheck.Remove((entry.NextCheckMs, id));
        _byNextCheck.Add((entry.NextCheckMs = atMs, id));
        return entry;
    }

    private sealed class Entry
    {
        /// <summary>The time under which the schedule was last queued in <c>_byNextCheck</c>. Zero means immediately.</summary>
        public long NextCheckMs { get; set; }

        /// <summary>
        /// The time since which this node has planned the schedule without interruption, or null if it doesn't plan the schedule.
        /// </summary>
        public long? PlannedSinceMs { get; set; }

        /// <summary>The time at which the current occurrence was first tried.</summary>
        public long TriedSinceMs { get; set; }

        public MissedOccurrences Missed { get; set; }

        public bool IsFiring { get; set; }

        /// <summary>The reason why the current occurrence has to wait, or null.</summary>
        public string? Problem { get; set; }
    }
}
