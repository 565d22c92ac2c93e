using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads and writes the cell (one unit of replicated state) that names a schedule's newest run, which is only used for display. A regular
/// occurrence needs no write here, because the schedule's progress cell names its run, and that cell's timestamp is the run's time. This
/// cell is needed for manually triggered runs, and to preserve the time when the progress cell is rewritten without a new run.
/// </summary>
internal static class LastRunCell
{
    /// <summary>Returns the newer of the stored run and <c>scheduled</c>, which is the run that the progress cell names.</summary>
    public static LastRun Read(WorkflowCells cells, WorkflowId scheduled)
    {
        var stored = Stored(cells);
        if (scheduled == default || scheduled == stored.Scheduled) return stored;

        // An occurrence has started a run that the stored value doesn't know about. That run is normally the newer one. But after a
        // partition, a run that was triggered on the other side can be newer still.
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
