using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Control;
using Swim.Core.Workflows;

namespace Swim.Core.Backups;

/// <summary>
/// Moves the stamps that lie in the future to just after now, in their order, and with them the stamps and times inside cells. Tokens
/// stay: they name attempts, also in hashes and outside the cluster.
/// </summary>
/// <param name="now">Every later stamp is moved.</param>
/// <param name="ahead">The later stamps of all cells, ascending, each once.</param>
internal sealed class NewStamps(HlcTimestamp now, List<ulong> ahead)
{
    /// <summary>No new stamp is later.</summary>
    public HlcTimestamp Latest => new(now.Value + (ulong)ahead.Count + 1);

    private long NowMs => now.PhysicalMs;

    /// <summary>The deadlines, still to come, of the waits that have failed in a workflow.</summary>
    public IEnumerable<long> PassedDeadlines(WorkflowCells cells) => cells.OfKind(CellKind.Status)
        .Where(static cell => cell.Status.State == TaskState.Failed)
        .Select(cell => WaitOf(cells, cell)?.DeadlineMs ?? 0).Where(deadlineMs => deadlineMs > NowMs);

    /// <summary>A cell of a workflow. An event from <paramref name="lateFromMs"/> on was too late for a wait, and must stay so.</summary>
    public Cell Of(Cell cell, WorkflowCells cells, long lateFromMs)
    {
        if (cell.Timestamp <= now) return cell;
        var stamp = Of(cell.Timestamp);
        var key = cell.Key.Kind switch
        {
            CellKind.Event => cell.Key.Subkey with { C = stamp.Value },
            CellKind.EventUsed => cell.Key.Subkey with { B = ~Of(~cell.Key.Subkey.B) },
            _ => cell.Key.Subkey,
        };
        var payload = cell.Key.Kind switch
        {
            CellKind.Status => StatusOf(cells, cell),
            CellKind.Event => EventOf(cell, lateFromMs),
            CellKind.Displaced => DisplacedOf(RunPayloads.Displaced(cell)),
            CellKind.Schedule => ScheduleOf(CellPayloads.Read(cell, StoredSchedule.Read)),
            CellKind.ScheduleProgress => ProgressOf(CellPayloads.Read(cell, ScheduleProgress.Read)),
            CellKind.LastRun => LastRunOf(CellPayloads.Read(cell, LastRun.Read)),
            _ => null,
        };
        return new Cell(cell.Key with { Subkey = key }, stamp, cell.Node, cell.Dot, payload ?? cell.PayloadBytes);
    }

    public Cell OfTombstone(Cell cell)
    {
        var old = CellPayloads.Tombstone(cell);
        return new Cell(cell.Key, Of(cell.Timestamp), cell.Node, cell.Dot, CellPayloads.Encode(old with { Created = Of(old.Created) }));
    }

    private static TaskDefinition? TaskOf(WorkflowCells cells, Cell status) =>
        cells.Definition is { Tasks: var tasks } && status.Key.Subkey.A < (ulong)tasks.Count ? tasks[(int)status.Key.Subkey.A] : null;

    private static FollowedWait? WaitOf(WorkflowCells cells, Cell status) =>
        TaskOf(cells, status) is { } task ? cells.FollowedBy(task.Index, status.Status) as FollowedWait : null;

    private HlcTimestamp Of(HlcTimestamp stamp) => new(Of(stamp.Value));

    private ulong Of(ulong stamp)
    {
        if (stamp <= now.Value) return stamp;
        var rank = ahead.BinarySearch(stamp);
        return now.Value + (ulong)(rank >= 0 ? rank + 1 : ~rank);
    }

    private byte[]? StatusOf(WorkflowCells cells, Cell cell)
    {
        var old = cell.Status;
        var detail = old.Detail with { StartedUnixMs = Math.Min(old.Detail.StartedUnixMs, NowMs) };
        if (WaitOf(cells, cell) is { } wait)
        {
            var isOpenDelay = !old.State.IsTerminal() && !TaskOf(cells, cell)!.Arguments.ContainsKey("time");
            var deadlineMs = isOpenDelay ? Moved(wait.DeadlineMs, old.Detail.StartedUnixMs) : wait.DeadlineMs;
            detail = ControlStatus.With(detail, new FollowedWait(Of(wait.EventsAfter), deadlineMs));
        }
        else if (old.State == TaskState.RetryWait)
        {
            detail = detail with { RetryAtUnixMs = Moved(detail.RetryAtUnixMs, old.Timestamp.PhysicalMs) };
        }

        // The token of a claim is its stamp. Only a status that runs has a field for it.
        var status = old.State == TaskState.Claimed
            ? old with { State = TaskState.Running, Detail = detail with { Token = old.Timestamp.Value } }
            : old with { Detail = detail };
        return status == old ? null : CellPayloads.Encode(status);
    }

    // What began in the future begins now. A deadline before its own beginning was set after the clock had been corrected.
    private long Moved(long deadlineMs, long begunMs) => begunMs > NowMs && deadlineMs >= begunMs - HybridLogicalClock.AcceptAheadMs
        ? NowMs + deadlineMs - begunMs
        : deadlineMs;

    private byte[] EventOf(Cell cell, long lateFromMs)
    {
        var atMs = EventValue.TimeOf(cell);
        return (CellPayloads.Read(cell, EventValue.Read) with { AtUnixMs = atMs <= NowMs || atMs >= lateFromMs ? atMs : 0 }).Encode();
    }

    private byte[] DisplacedOf(DisplacedValue old) => RunPayloads.Encode(old with { Timestamp = Of(old.Timestamp) });

    private byte[]? ScheduleOf(StoredSchedule? old) =>
        old?.SinceMs > NowMs ? CellPayloads.Write((old with { SinceMs = NowMs }).Write) : null;

    private byte[] LastRunOf(LastRun old) => CellPayloads.Write((old with { UnixMs = Math.Min(old.UnixMs, NowMs) }).Write);

    private byte[] ProgressOf(ScheduleProgress old) =>
        CellPayloads.Write((old with { TickMs = Math.Min(old.TickMs, NowMs), Backfill = Of(old.Backfill) }).Write);
}
