using Swim.Core.Contract;

namespace Swim.Simulation.Schedules;

/// <summary>
/// The oracle of one schedule: which commands may be in force at a time, from what clients asked and were told. It reads no cell of the
/// schedule. A command may be in force until a later one that surely counts has settled.
/// </summary>
internal sealed class ScheduleHistory(string name)
{
    public string Name => name;

    public List<ScheduleEdit> Edits { get; } = [];

    public List<TickRun> Runs { get; } = [];

    public IEnumerable<TickRun> TickRuns => Runs.Where(static run => run.Tick is not null);

    public IEnumerable<TickRun> CountingRuns => Runs.Where(static run => run.Counts);

    public ScheduleCommand Command(ScheduleAction action) => new("default", name, action);

    /// <summary>The saves and deletions that may be in force between two times.</summary>
    public List<ScheduleEdit> Versions(long from, long to) =>
        InForce(from, to, static edit => edit.Saves || edit.Action == ScheduleAction.Delete);

    public List<ScheduleEdit> Backfills(long from, long to) =>
        InForce(from, to, static edit => edit.Action is ScheduleAction.Backfill or ScheduleAction.Delete or ScheduleAction.Create)
            .FindAll(static edit => edit.Action == ScheduleAction.Backfill);

    /// <summary>True where that version, and no other, is in force all the time.</summary>
    public bool HasOnly(ScheduleEdit version, long from, long to) =>
        version.Reply is ScheduleShown && version.SettledMs <= from && Versions(from, to).SequenceEqual([version]);

    public bool MayBePaused(long from, long to) => Pauses(from, to).Exists(static edit => edit.Action == ScheduleAction.Pause);

    // A save of what was deleted ends a pause too.
    public bool IsPaused(long from, long to) => Pauses(from, to) is [var first, ..] all
        && all.TrueForAll(static edit => edit.Action == ScheduleAction.Pause) && all.Exists(edit => edit.Counts && edit.SettledMs <= from)
        && Versions(first.AskedMs, to).TrueForAll(static edit => edit.Saves);

    private List<ScheduleEdit> Pauses(long from, long to) => InForce(from, to, static edit =>
        edit.Action is ScheduleAction.Pause or ScheduleAction.Resume or ScheduleAction.Delete or ScheduleAction.Create);

    private List<ScheduleEdit> InForce(long from, long to, Predicate<ScheduleEdit> isRival)
    {
        var rivals = Edits.FindAll(edit => edit.MayCount && edit.AskedMs <= to && isRival(edit));
        var sure = rivals.FindLast(edit => edit.Counts && edit.SettledMs <= from);
        return rivals.FindAll(edit => sure is null || edit.SettledMs > sure.AskedMs);
    }
}
