using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Planning;
using Swim.Core.Primitives;

namespace Swim.Core.Schedules;

/// <summary>
/// Reads and writes a schedule's newest run, which is only used for display. An occurrence that starts a run needs no write here, because
/// the progress cell already names that run and has its time. The cell is needed for manually triggered runs, and to keep the time when the
/// progress changes without a new run.
/// </summary>
internal static class LastRunCell
{
    /// <summary>Returns the newer of the stored run and <c>scheduled</c>, which is the run that the progress cell names.</summary>
    public static LastRun Read(WorkflowCells cells, WorkflowId scheduled)
    {
        var stored = Stored(cells);
        if (scheduled == default || scheduled == stored.Scheduled) return stored;

        // After a partition, the stored run can be newer than an occurrence that its side didn't know about.
        var progressMs = cells.Find(CellKind.ScheduleProgress, default)?.Timestamp.PhysicalMs ?? 0;
        return stored.UnixMs > progressMs ? stored with { Scheduled = scheduled } : new LastRun(scheduled, progressMs, scheduled);
    }

    public static void Write(RunWriter writes, WorkflowCells cells, LastRun run)
    {
        if (run != Stored(cells)) writes.Write(new CellKey(cells.Id, CellKind.LastRun, default), CellPayloads.Write(run.Write));
    }

    private static LastRun Stored(WorkflowCells cells) =>
        cells.Find(CellKind.LastRun, default) is { } cell ? CellPayloads.Read(cell, LastRun.Read) : default;
}
