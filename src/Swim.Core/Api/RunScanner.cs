using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>A list or a count that visits the runs in memory, one at a time.</summary>
internal interface IRunScan
{
    /// <summary>Processes the next run in list order. Returns false if the scan needs no more runs.</summary>
    bool Visit(ListPlace position, DerivedRun run);

    /// <summary>Returns true if visiting the run would do nothing. It doesn't read the run's cells, which is much of a visit.</summary>
    bool Ignores(DerivedRun run) => false;

    /// <summary>
    /// Processes several runs at once, starting at this position. Returns the position of the last one, and the work in visits. Returns
    /// null if the run must be visited instead.
    /// </summary>
    (ListPlace Last, int Work)? TrySkip(ListPlace position) => null;

    /// <summary>Is called at the end of each step. Runs may change before the next one.</summary>
    void OnStepEnded()
    {
    }
}

/// <summary>
/// Runs scans, such as lists and counts, over the runs in memory without blocking the state loop. A scan that needs more than one step
/// continues in later turns, and only one such scan runs at a time. No workflow moves from memory to a history file during a scan, so every
/// workflow is either seen in memory or is in a history file that existed at the start.
/// </summary>
internal sealed class RunScanner(TurnContext turn, CellStore store, RunTable runs)
{
    // The number identifies this kind of timer. There is only one such timer, so it needs no subject or token.
    public static readonly NodeTimer Timer = new(5, 0, 0);

    private const int WaitingMax = 64;

    // Visiting a run is much cheaper than planning one, so a step visits this multiple of `WorkflowsPerStep`.
    private const int RunsPerStepFactor = 128;

    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(1);

    private readonly Queue<(long UntilTicks, Func<bool, LongScan?> Begin)> _waiting = [];
    private LongScan? _current;
    private bool _isTimerSet;

    /// <summary>
    /// Runs one step, and returns true if that completes the scan. A node with a full disk has no timers, so it runs the whole scan.
    /// </summary>
    public bool TryCompleteNow(IRunScan scan, ListPlace after) => RunStep(scan, after) is null;

    /// <summary>
    /// Queues a long scan. When its turn comes, <paramref name="begin"/> is called with a flag that tells whether the caller is still
    /// waiting. Returns false if the queue is full.
    /// </summary>
    public bool TryQueue(Func<bool, LongScan?> begin)
    {
        if (_waiting.Count >= WaitingMax) return false;
        _waiting.Enqueue((turn.Now.After(turn.Settings.ListTimeout), begin));
        ScheduleStep();
        return true;
    }

    public void OnTimer()
    {
        _isTimerSet = false;

        // Archiving first writes a history file, and then removes the file's workflows from memory. `IsIndexing` is true from the end of
        // the first step to the end of the second. No scan starts in that time. A scan that is already running delays the second step, so
        // it is abandoned if memory is full.
        if (_current is null && !store.History.IsIndexing && _waiting.TryDequeue(out var next))
            _current = next.Begin(turn.Now.Ticks < next.UntilTicks);
        if (_current is { } current)
        {
            var isAbandoned = turn.Now.Ticks >= current.UntilTicks || (store.History.IsIndexing && store.Resources.IsMemoryFull);
            _current = !isAbandoned && RunStep(current.Scan, current.After) is { } reached ? current with { After = reached } : null;
            if (_current is null) current.OnEnded(!isAbandoned);
        }

        store.History.IsScanInProgress = _current is not null;
        if (_current is not null || _waiting.Count > 0) ScheduleStep();
    }

    // Returns the position after which the scan continues, or null if the scan is complete.
    private ListPlace? RunStep(IRunScan scan, ListPlace after)
    {
        var remaining = turn.IsDiskFull ? int.MaxValue : turn.Settings.WorkflowsPerStep * RunsPerStepFactor;
        ListPlace? reached = after;
        while (remaining > 0 && reached is { } start) reached = VisitUntilSkip(scan, start, ref remaining);
        scan.OnStepEnded();
        return reached;
    }

    private ListPlace? VisitUntilSkip(IRunScan scan, ListPlace after, ref int remaining)
    {
        foreach (var run in runs.After(after))
        {
            if (!scan.Ignores(run))
            {
                if (scan.TrySkip(run.Place) is var (last, work))
                {
                    remaining -= work;
                    return last;
                }

                if (!scan.Visit(run.Place, run)) break;
            }

            if (--remaining == 0) return run.Place;
        }

        return null;
    }

    private void ScheduleStep()
    {
        if (!_isTimerSet) turn.Outbox.SetTimer(Timer, turn.Now.After(StepPause));
        _isTimerSet = true;
    }

    /// <summary>
    /// A scan that spans several turns. <paramref name="OnEnded"/> receives true if the scan is complete. A scan is abandoned at its
    /// deadline, or if memory is low and archiving is waiting for it.
    /// </summary>
    internal sealed record LongScan(IRunScan Scan, ListPlace After, Action<bool> OnEnded)
    {
        /// <summary>
        /// The deadline. A list is useless after its caller has timed out, whereas a count has no deadline, because it is cached for the
        /// next caller.
        /// </summary>
        public long UntilTicks { get; init; } = long.MaxValue;
    }
}
