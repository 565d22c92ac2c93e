using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Planning.Credits;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Schedules;

/// <summary>
/// Fires the occurrences of the schedules (recurring jobs) that this node plans. It orders the schedules by the time of their next check,
/// and starts an <c>OccurrenceFiring</c> for each one that is due. Schedules that other nodes plan cost no time until this node takes them
/// over. See docs/internals/execution.md.
/// </summary>
internal sealed class ScheduleClock(ReplicaCall call, CellStore store, RunWriter writes, Duties duties, Offers offers, Asking ask)
{
    // The limit on occurrences in progress. An occurrence counts once more for every `BytesPerWeight` of its document and input.
    private const int FiringMax = 512;
    private const int FiringBytes = 16 * 1024;
    private const int LooksInCallMax = 1_024;
    private const long AgainMs = 500;
    private const long HeldLongMs = 3_600_000;

    // Counting this many missed occurrences uses up one check, which keeps a turn short after a long outage.
    private const int MissedPerLook = 32;

    private readonly SortedSet<(long AtMs, WorkflowId Id)> _ordered = [];
    private readonly SortedDictionary<WorkflowId, Entry> _entries = [];
    private readonly SortedSet<WorkflowId> _ofOthers = [];
    private readonly ClockJumps _jumps = new();
    private int _firing;

    public ScheduleIndex Index { get; } = new(store);

    /// <summary>The time of the next check of any schedule, in Unix milliseconds, or <c>long.MaxValue</c> if there is none.</summary>
    public long NextMs => _ordered.Count == 0 ? long.MaxValue : _ordered.Min.AtMs;

    /// <summary>Like <c>NextMs</c>, but without the occurrences that are already due and are waiting.</summary>
    public long NextTickMs => _ordered.Where(one => _entries[one.Id].Problem is null).Select(static one => one.AtMs)
        .FirstOrDefault(long.MaxValue);

    public static bool Has(WorkflowId id) => ScheduleVersions.IsSchedule(id);

    /// <summary>Queues a schedule for an immediate check, because one of its cells has changed.</summary>
    public void Note(WorkflowId id)
    {
        if (!_entries.TryGetValue(id, out var entry)) _entries[id] = entry = new Entry();
        _ofOthers.Remove(id);
        Index.Note(id);
        if (!entry.IsFiring) Set(id, entry, 0);
    }

    /// <summary>Checks which schedules this node has taken over, after the set of buckets that it plans may have changed.</summary>
    public void LookAgain()
    {
        foreach (var id in _ofOthers.Where(id => !IsOfOthers(id)).ToList()) Note(id);
    }

    public ScheduleView ViewOf(ScheduleState schedule) => schedule.View(schedule.Ticks is null
        ? $"{call.Placement.NameOf(call.Self)} does not know the time zone {schedule.Stored.Timing.Zone}: upgrade that node."
        : _ofOthers.Contains(schedule.Cells.Id) ? ""
        : _entries.GetValueOrDefault(schedule.Cells.Id)?.Problem ?? "",
        _entries.GetValueOrDefault(schedule.Cells.Id)?.Missed.PendingIn(schedule) ?? 0);

    /// <summary>
    /// Checks the schedules that are due. It runs in every turn, so it also continues a schedule whose firing has just finished.
    /// </summary>
    public void Tend()
    {
        // If the clock was set back, the next occurrences were computed from a time that is still in the future.
        if (_jumps.Take(call.Now) < -HybridLogicalClock.HoldAheadMs) _entries.Keys.ToList().ForEach(Note);
        for (var looks = 0; looks < LooksInCallMax && _firing < FiringMax && TakeDue() is { } id; looks++)
        {
            if (IsOfOthers(id)) LeaveToOthers(id);
            else if (ScheduleState.Of(call, store, id) is { } schedule) looks += Look(id, _entries[id], schedule) / MissedPerLook;
            else if (_entries.Remove(id)) Index.Remove(id);
        }
    }

    private WorkflowId? TakeDue()
    {
        if (_ordered.Count == 0 || (_ordered.Min is var first && first.AtMs > call.Now.WallMs)) return null;
        _ordered.Remove(first);
        return first.Id;
    }

    private bool IsOfOthers(WorkflowId id) => !duties.Plans(id) && store.Find(id) is not null;

    private void LeaveToOthers(WorkflowId id)
    {
        _ofOthers.Add(id);
        _entries[id].PlannedSinceMs = null;
    }

    private bool IsServed(string tool) =>
        !WorkerTool.Is(tool) || offers.Directory.GroupsOn(call.Placement.TakesTasks).Any(group => group.Slots > 0 && group.Has(tool));

    // Fires the schedule's next occurrence if it is due, or queues the next check. Returns the number of missed occurrences that it
    // counted.
    private int Look(WorkflowId id, Entry entry, ScheduleState schedule)
    {
        using var holding = store.InHand.Take(new Subject(id, schedule.Stored.Name));
        var due = schedule.Next() ?? new DueTick(long.MaxValue, long.MaxValue, false);
        var missed = due.IsBackfill || schedule.IsPaused ? 0 : CountMissed(entry, schedule, Math.Min(due.TickMs, call.Now.WallMs));
        if (!due.IsBackfill) due = due with { Missed = entry.Missed.PendingIn(schedule) };
        entry.PlannedSinceMs = Math.Min(entry.PlannedSinceMs ?? long.MaxValue, call.Now.WallMs);
        if (due.AtMs > call.Now.WallMs) Set(id, entry, due.AtMs).Problem = null;
        // An occurrence that had to wait may wait again, for example for owners that are cut off. Such retries get only half of the
        // capacity.
        else if (entry.Problem is not null && _firing >= FiringMax / 2) Set(id, entry, call.Now.WallMs + AgainMs);
        else Fire(id, entry, schedule, due with { PlannedSinceMs = entry.PlannedSinceMs.Value });
        return missed;
    }

    private int CountMissed(Entry entry, ScheduleState schedule, long beforeMs)
    {
        var known = entry.Missed.PendingIn(schedule);
        entry.Missed = entry.Missed.Before(beforeMs, schedule);
        var count = (int)(entry.Missed.Count - known);
        if (count > 0) call.Outbox.Notify(new TicksMissed(schedule.Namespace, schedule.Stored.Name, call.Now.WallMs, count));
        return count;
    }

    private void Fire(WorkflowId id, Entry entry, ScheduleState schedule, DueTick due)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                !entry.IsFiring && (due.IsBackfill || due.TickMs > schedule.FromMs),
                "a schedule fires one occurrence at a time, and none that it has handled");
        }
        var weight = 1 + ((schedule.Stored.Definition.Length + schedule.Stored.Input.Length) / FiringBytes);
        (entry.IsFiring, _firing) = (true, _firing + weight);
        if (entry.Problem is null || due.IsBackfill) entry.TriedSinceMs = call.Now.WallMs;
        else if (call.Now.WallMs - entry.TriedSinceMs > HeldLongMs && call.Now.WallMs - due.PlannedSinceMs > HeldLongMs)
            call.Outbox.Notify(new TickHeld(schedule.Namespace, schedule.Stored.Name, call.Now.WallMs, entry.Problem));
        new Firing(call, store, writes, ask, schedule, due, OnDone) { IsServed = IsServed, MayWrite = MayWrite }.Begin();

        bool MayWrite() => duties.IsComplete(schedule.Cells.Bucket);

        void OnDone(string? problem)
        {
            if (Assertions.Enabled) Assertions.Check(entry.IsFiring && _firing >= weight, "each firing completes only once");
            (entry.IsFiring, entry.Problem, _firing) = (false, problem, _firing - weight);
            // The longer an occurrence has been tried, the less often it is retried. Its age must not count instead, or a schedule with a
            // short period would never catch up.
            var againMs = Math.Clamp((call.Now.WallMs - entry.TriedSinceMs) / 10, AgainMs / 2, 10 * AgainMs);
            Set(id, entry, problem is null ? 0 : call.Now.WallMs + againMs);
        }
    }

    private Entry Set(WorkflowId id, Entry entry, long atMs)
    {
        _ordered.Remove((entry.AtMs, id));
        _ordered.Add((entry.AtMs = atMs, id));
        return entry;
    }

    private sealed class Entry
    {
        public long AtMs { get; set; }

        /// <summary>The time since which this node has planned the schedule without interruption, or null.</summary>
        public long? PlannedSinceMs { get; set; }

        /// <summary>The time at which the current occurrence was first tried.</summary>
        public long TriedSinceMs { get; set; }

        public MissedTicks Missed { get; set; }

        public bool IsFiring { get; set; }

        /// <summary>The reason why the current occurrence has to wait, or null.</summary>
        public string? Problem { get; set; }
    }
}
