using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Scheduling;

/// <summary>
/// Evaluates a task's lost attempts, to find out whether the task is crashing its process. A crash loses all attempts in the process, so a
/// loss alone proves nothing. After two losses, a task therefore runs on trial, which means that no other suspected task starts at the same
/// time. Only a loss during its trial can fail the task as POISONED. Design: docs/internals/execution.md.
/// </summary>
internal sealed class LossRecord
{
    private const int LossesBeforeTrial = LossPolicy.DistinctLocationsMax - 1;
    private const long TrialMarginMs = 10_000;
    private const long FirstTrialWindowMs = 10 * 60_000;
    private const int PeriodGrowthsMax = 8;

    private readonly List<ulong> _lossLocations = [];

    // The losses that have counted in a row, and the total that were excused because they happened outside a required trial.
    private int _consecutiveLosses;
    private int _excusedLosses;

    // The wall-clock time of the last loss, and how long that attempt had run (0 if unknown).
    private long _lastLossMs;
    private long _lastRunMs;

    private LossRecord()
    {
    }

    /// <summary>Identifies the worker or node of each loss that counts against the task.</summary>
    public IReadOnlyList<ulong> LossLocations => _lossLocations;

    /// <summary>True if the last loss happened during a trial.</summary>
    public bool HasFailedTrial { get; private set; }

    // A trial lasts twice as long as the last attempt did, plus a margin. So a task that crashes its process does so during its own trial,
    // and not during the next task's.
    private long TrialMs => TrialMarginMs + (2 * _lastRunMs);

    // Trials take place only within this window after a loss, which bounds the wait regardless of other tasks. The window grows fourfold
    // with each excused loss (one outside a trial), so a task that keeps crashing its process eventually gets a trial.
    private long TrialWindowMs => FirstTrialWindowMs << (2 * Math.Min(_excusedLosses, PeriodGrowthsMax));

    private bool NeedsTrial => _consecutiveLosses >= LossesBeforeTrial && TrialMs <= TrialWindowMs / 2;

    /// <summary>Builds the record from the stored losses of one generation of a task.</summary>
    public static LossRecord Of(WorkflowCells cells, int task, int generation)
    {
        var record = new LossRecord();
        var stored = StoredCrashesOf(cells, task, generation).ToList();
        foreach (var (_, loss) in stored.Where(static crash => crash.Attempt < DroppedAttempts.First)) record.Add(loss);
        foreach (var loss in DroppedAttempts.Of(cells, task, generation).Crashes) record.Add(loss);
        foreach (var (_, loss) in stored.Where(static crash => crash.Attempt >= DroppedAttempts.First)) record.Add(loss);
        return record;
    }

    /// <summary>Returns the losses that the task may have caused, in ascending order, except for the attempts that were dropped.</summary>
    public static IEnumerable<(int Attempt, CrashLoss Loss)> StoredCrashesOf(WorkflowCells cells, int task, int generation) =>
        // Subkey B has the generation in its upper half, and the attempt number in its lower half.
        cells.CellsFrom(CellKind.AttemptEnd, CellPayloads.AttemptEndKey(task, generation, 0, NodeId.None))
            .TakeWhile(cell => cell.Key.Subkey.B >> 32 == (ulong)generation)
            .Select(static cell => (Cell: cell, End: CellPayloads.AttemptEnd(cell)))
            .Where(static loss =>
                loss.End is { Lost: true, Failure.Code: not (LossPolicy.Stopped or LossPolicy.NotStarted or LossPolicy.Preempted) })
            // Both sides of a partition may have lost the same attempt.
            .DistinctBy(static loss => loss.Cell.Key.Subkey.B)
            .Select(static loss => ((int)(uint)loss.Cell.Key.Subkey.B, CrashOf(loss.Cell, loss.End)));

    /// <summary>Returns the longest time that the task must still wait for a trial, or zero if it runs without one.</summary>
    public TimeSpan WaitLeft(long nowMs) => ClampRemaining(_lastLossMs + TrialWindowMs - nowMs, TrialWindowMs);

    /// <summary>
    /// Returns the remaining trial time of an attempt that was claimed at the given time, or zero if it has no trial or has passed it.
    /// </summary>
    public TimeSpan TrialLeft(long claimedMs, long nowMs) =>
        ClampRemaining(Math.Min(claimedMs + TrialMs, _lastLossMs + TrialWindowMs) - nowMs, TrialMs);

    // The upper bound is needed because a timestamp may come from a clock that was ahead.
    private TimeSpan ClampRemaining(long ms, long maxMs) => TimeSpan.FromMilliseconds(NeedsTrial ? Math.Clamp(ms, 0, maxMs) : 0);

    // A loss is located by its worker or, if it has none, by its executor, which is subkey C.
    private static CrashLoss CrashOf(Cell cell, AttemptEndValue end) =>
        new(cell.Timestamp.PhysicalMs, end.RunMs, end.Worker.Length > 0 ? StableHash.Of(end.Worker) : cell.Key.Subkey.C);

    private void Add(CrashLoss loss)
    {
        var lostMs = loss.AtUnixMs;
        // A loss without a duration was stored by a release that ran no trials, so it always counts.
        var counts = _consecutiveLosses < LossesBeforeTrial || loss.RunMs is not { } runMs
            || TrialLeft(lostMs - runMs, lostMs) > TimeSpan.Zero;
        HasFailedTrial = counts && _consecutiveLosses >= LossesBeforeTrial;
        // An excused loss was probably caused by another task's crash. It starts a new series, as it does for a task that has just caused
        // its first crash. Both tasks then need a trial at the same time.
        _consecutiveLosses = counts ? _consecutiveLosses + 1 : 1;
        _lastLossMs = lostMs;
        _lastRunMs = loss.RunMs ?? 0;
        if (counts) _lossLocations.Add(loss.Location);
        else _excusedLosses++;
    }
}
