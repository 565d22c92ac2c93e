namespace Swim.Core.Workflows;

/// <summary>
/// Counts the occurrences that a schedule has missed since the last one that it handled. The count is kept in memory, and stored with the
/// next handled occurrence. Storing it earlier would mean advancing the schedule's progress. If another node had submitted a run and
/// crashed before recording it, that run would then be overlooked.
/// </summary>
/// <param name="HandledMs">
/// The last handled occurrence at the time of counting. Once the schedule's progress moves on, the count is obsolete.
/// </param>
/// <param name="CountedToMs">The time up to which occurrences were counted.</param>
/// <param name="Count">The number of those occurrences.</param>
internal readonly record struct MissedOccurrences(long HandledMs, long CountedToMs, long Count)
{
    // Occurrences are enumerated one by one, and a long outage can cover millions. Any beyond this limit are never counted.
    private const int CountedPerCallMax = 1_000;

    /// <summary>Returns the count that has yet to be stored, or 0 if the schedule has handled another occurrence since.</summary>
    public long PendingIn(ScheduleState schedule) => schedule.Progress.TickMs == HandledMs ? Count : 0;

    /// <summary>Returns the count after adding the uncounted occurrences before the given time.</summary>
    public MissedOccurrences CountUntil(long beforeMs, ScheduleState schedule)
    {
        var pending = PendingIn(schedule);
        var afterMs = Math.Max(schedule.HandledUntilMs, pending > 0 ? CountedToMs : 0);
        var count = schedule.Occurrences?.After(afterMs).TakeWhile(occurrenceMs => occurrenceMs < beforeMs).Take(CountedPerCallMax).Count()
            ?? 0;
        return new MissedOccurrences(schedule.Progress.TickMs, Math.Max(afterMs, beforeMs - 1), pending + count);
    }
}
