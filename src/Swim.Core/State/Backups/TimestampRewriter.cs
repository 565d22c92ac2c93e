using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// Rewrites stored values (cells) for <c>Restamper</c>, which repairs a node whose clock was wrong. Timestamps that lie in the future move
/// to just after the current time, and keep their order. The timestamps and times inside payloads move with them. Fencing tokens don't
/// change, because they identify attempts, also in hashes and outside the cluster.
/// </summary>
/// <param name="now">The correct current time. Every later timestamp is moved.</param>
/// <param name="futureTimestamps">The distinct future timestamps of all cells and signals, in ascending order.</param>
internal sealed class TimestampRewriter(HlcTimestamp now, List<ulong> futureTimestamps)
{
    /// <summary>An upper bound of all new timestamps.</summary>
    public HlcTimestamp Latest => new(now.Value + (ulong)futureTimestamps.Count + 1);

    private long NowMs => now.PhysicalMs;

    /// <summary>Returns the future deadlines of a workflow's waits that have already failed.</summary>
    public IEnumerable<long> FailedWaitDeadlines(WorkflowCells cells) => cells.OfKind(CellKind.Status)
        .Where(static cell => cell.Status.State == TaskState.Failed)
        .Select(cell => WaitOf(cells, cell)?.DeadlineMs ?? 0).Where(deadlineMs => deadlineMs > NowMs);

    /// <summary>
    /// Returns a workflow's cell with new timestamps. A signal that arrived at or after <paramref name="lateFromMs"/> was too late for a
    /// wait, and must remain so.
    /// </summary>
    public Cell Rewrite(Cell cell, WorkflowCells cells, long lateFromMs)
    {
        if (cell.Timestamp <= now) return cell;
        var timestamp = Rewrite(cell.Timestamp);

        // Two kinds of keys contain a signal's timestamp: an `Event` key in part `C`, and an `EventUsed` key, inverted, in part `B`.
        // The copy of a signal has the key of its original, so that timestamp can be older than the cell's own.
        var key = cell.Key.Kind switch
        {
            CellKind.Event => cell.Key.Subkey with { C = Rewrite(cell.Key.Subkey.C) },
            CellKind.EventUsed => cell.Key.Subkey with { B = ~Rewrite(~cell.Key.Subkey.B) },
            _ => cell.Key.Subkey,
        };
        var payload = cell.Key.Kind switch
        {
            CellKind.Status => RewriteStatus(cells, cell),
            CellKind.Event => RewriteEvent(cell, timestamp, lateFromMs),
            CellKind.Displaced => RewriteDisplaced(RunPayloads.Displaced(cell)),
            CellKind.Schedule => RewriteSchedule(CellPayloads.Read(cell, StoredSchedule.Read)),
            CellKind.ScheduleProgress => RewriteProgress(CellPayloads.Read(cell, ScheduleProgress.Read)),
            CellKind.LastRun => RewriteLastRun(CellPayloads.Read(cell, LastRun.Read)),
            _ => null,
        };
        return new Cell(cell.Key with { Subkey = key }, timestamp, cell.Node, cell.Dot, payload ?? cell.PayloadBytes);
    }

    public Cell RewriteTombstone(Cell cell)
    {
        var old = CellPayloads.Tombstone(cell);
        return new Cell(cell.Key, Rewrite(cell.Timestamp), cell.Node, cell.Dot, CellPayloads.Encode(old with
        {
            Created = Rewrite(old.Created),
        }));
    }

    // Part `A` of a status cell's subkey is the task's index.
    private static TaskDefinition? TaskOf(WorkflowCells cells, Cell status) =>
        cells.Definition is { Tasks: var tasks } && status.Key.Subkey.A < (ulong)tasks.Count ? tasks[(int)status.Key.Subkey.A] : null;

    private static WaitTarget? WaitOf(WorkflowCells cells, Cell status) =>
        TaskOf(cells, status) is { } task ? cells.TargetOf(task.Index, status.Status) as WaitTarget : null;

    private HlcTimestamp Rewrite(HlcTimestamp timestamp) => new(Rewrite(timestamp.Value));

    // Maps the nth future timestamp to the current time plus n.
    private ulong Rewrite(ulong timestamp)
    {
        if (timestamp <= now.Value) return timestamp;
        var rank = futureTimestamps.BinarySearch(timestamp);
        return now.Value + (ulong)(rank >= 0 ? rank + 1 : ~rank);
    }

    private byte[]? RewriteStatus(WorkflowCells cells, Cell cell)
    {
        var old = cell.Status;
        var detail = old.Detail with { StartedUnixMs = Math.Min(old.Detail.StartedUnixMs, NowMs) };
        if (WaitOf(cells, cell) is { } wait)
        {
            var isOpenDelay = !old.State.IsTerminal() && !TaskOf(cells, cell)!.Arguments.ContainsKey("time");
            var deadlineMs = isOpenDelay ? ShiftDeadline(wait.DeadlineMs, old.Detail.StartedUnixMs) : wait.DeadlineMs;
            detail = ControlStatus.With(detail, new WaitTarget(Rewrite(wait.EventsAfter), deadlineMs));
        }
        else if (old.State == TaskState.RetryWait)
        {
            detail = detail with { RetryAtUnixMs = ShiftDeadline(detail.RetryAtUnixMs, old.Timestamp.PhysicalMs) };
        }

        // A claim (the assignment of an attempt) uses its cell's timestamp as its fencing token, and that timestamp is about to change.
        // Only a running status has a separate field for the token, so the claim becomes a running status.
        var status = old.State == TaskState.Claimed
            ? old with { State = TaskState.Running, Detail = detail with { Token = old.Timestamp.Value } }
            : old with { Detail = detail };
        return status == old ? null : CellPayloads.Encode(status);
    }

    // Moves a deadline so that a period that began in the future begins now. A deadline that precedes its own start was set after the clock
    // had been corrected, and stays.
    private long ShiftDeadline(long deadlineMs, long startedMs) =>
        startedMs > NowMs && deadlineMs >= startedMs - HybridLogicalClock.AcceptAheadMs
        ? NowMs + deadlineMs - startedMs
        : deadlineMs;

    private byte[] RewriteEvent(Cell cell, HlcTimestamp timestamp, long lateFromMs)
    {
        var atMs = EventValue.ArrivalTimeOf(cell);
        if (atMs > NowMs && atMs < lateFromMs) atMs = timestamp.PhysicalMs;
        return CellPayloads.Read(cell, EventValue.Read).ArrivedAt(atMs, timestamp).Encode();
    }

    private byte[] RewriteDisplaced(DisplacedValue old) => RunPayloads.Encode(old with { Timestamp = Rewrite(old.Timestamp) });

    private byte[]? RewriteSchedule(StoredSchedule? old) =>
        old?.SinceMs > NowMs ? CellPayloads.Write((old with { SinceMs = NowMs }).Write) : null;

    private byte[] RewriteLastRun(LastRun old) => CellPayloads.Write((old with { UnixMs = Math.Min(old.UnixMs, NowMs) }).Write);

    private byte[] RewriteProgress(ScheduleProgress old) =>
        CellPayloads.Write((old with { TickMs = Math.Min(old.TickMs, NowMs), Backfill = Rewrite(old.Backfill) }).Write);
}
