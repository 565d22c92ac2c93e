using Swim.Core.Cells;
using Swim.Core.Primitives;

namespace Swim.Core.Planning;

/// <summary>
/// What the lost attempts of a task prove against it. All tasks of a process are lost together, so after two losses a task runs on
/// trial, apart from other such tasks, and only a loss during a trial can poison it. Design: docs/internals/execution.md.
/// </summary>
internal sealed class LossRecord
{
    private const int LossesBeforeTrial = Losses.PlacesMax - 1;
    private const long TrialMarginMs = 10_000;
    private const long FirstPeriodMs = 10 * 60_000;
    private const int GrowthsMax = 8;

    private readonly List<(string Worker, NodeId Node)> _places = [];
    private int _inARow;
    private int _excused;
    private long _lastLossMs;
    private long _lastRunMs;

    private LossRecord()
    {
    }

    /// <summary>The worker or node of each loss that counts.</summary>
    public IReadOnlyList<(string Worker, NodeId Node)> Places => _places;

    /// <summary>True where the last loss came during a trial.</summary>
    public bool HasFailedTrial { get; private set; }

    // Twice as long as its last attempt lasted, so a task that ends its process is lost within its own trial and not within the next.
    private long TrialMs => TrialMarginMs + (2 * _lastRunMs);

    // Trials take place only for so long after a loss. That bounds the wait, whatever the other tasks do. The period grows fourfold with
    // each excused loss, so a task that keeps ending its process gets its trial in the end.
    private long PeriodMs => FirstPeriodMs << (2 * Math.Min(_excused, GrowthsMax));

    private bool NeedsTrial => _inARow >= LossesBeforeTrial && TrialMs <= PeriodMs / 2;

    /// <summary>Reads the losses of one generation of a task.</summary>
    public static LossRecord Of(WorkflowCells cells, int task, int generation)
    {
        var record = new LossRecord();
        var ends = cells.OfTask(CellKind.AttemptEnd, task).Where(cell => cell.Key.Subkey.B >> 32 == (ulong)generation)
            .Select(static cell => (Cell: cell, End: CellPayloads.AttemptEnd(cell)))
            .Where(static one => one.End is { Lost: true, Failure.Code: not (Losses.Stopped or Losses.Unbegun or Losses.Preempted) });
        // Both sides of a partition may have lost the same attempt.
        foreach (var (cell, end) in ends.DistinctBy(static one => one.Cell.Key.Subkey.B)) record.Add(cell, end);
        return record;
    }

    /// <summary>How much longer the task waits for a trial at most. Zero where it runs without one.</summary>
    public TimeSpan WaitLeft(long nowMs) => Left(_lastLossMs + PeriodMs - nowMs, PeriodMs);

    /// <summary>How much is left of the trial of an attempt that was claimed at that time. Zero where it has none, or has passed it.</summary>
    public TimeSpan TrialLeft(long claimedMs, long nowMs) => Left(Math.Min(claimedMs + TrialMs, _lastLossMs + PeriodMs) - nowMs, TrialMs);

    // A timestamp may come from a clock that was ahead.
    private TimeSpan Left(long ms, long mostMs) => TimeSpan.FromMilliseconds(NeedsTrial ? Math.Clamp(ms, 0, mostMs) : 0);

    private void Add(Cell cell, AttemptEndValue end)
    {
        var lostMs = cell.Timestamp.PhysicalMs;
        // An older planner records no duration and holds no trials, so each of its losses counts.
        var counts = _inARow < LossesBeforeTrial || end.RunMs is not { } runMs || TrialLeft(lostMs - runMs, lostMs) > TimeSpan.Zero;
        HasFailedTrial = counts && _inARow >= LossesBeforeTrial;
        // An excused loss is the first of a new row, as it is for a task that has just caused it. So both need a trial at the same time.
        _inARow = counts ? _inARow + 1 : 1;
        _lastLossMs = lostMs;
        _lastRunMs = end.RunMs ?? 0;
        if (counts) _places.Add((end.Worker, end.Worker.Length > 0 ? NodeId.None : new NodeId(cell.Key.Subkey.C)));
        else _excused++;
    }
}
