using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Outside;

/// <summary>
/// A lone node whose clock was wrong, or whose history is damaged, keeps its schedules and timeouts before anybody has mended it.
/// </summary>
internal sealed class WorksUnaidedChecker(Transcript transcript) : IChecker
{
    /// <summary>The effects of a schedule that skips ticks while its last run is open begin with this.</summary>
    public const string Prefix = "beat ";

    /// <summary>The name of a workflow that only its timeout ends.</summary>
    public const string Overdue = "overdue";

    /// <summary>The name of that schedule.</summary>
    public const string Schedule = "beat";

    private WorkflowId? _overlappedRun;

    public string Name => "WorksUnaided";

    public bool IsEventual => true;

    public bool HasTimedOut => transcript.Jobs.Any(static job => job.View is { Name: Overdue, State: WorkflowState.Failed });

    /// <summary>One tick is no proof, since its run may have been submitted before the heal.</summary>
    public bool HasTicked(Simulator cluster) =>
        transcript.Calls.Count(call => call.At > cluster.HealedAt && call.Effect?.StartsWith(Prefix, StringComparison.Ordinal) == true) > 1;

    public void OnNotice(Notice notice)
    {
        if (notice is TickOverlapped { Schedule: Schedule } tick) _overlappedRun = tick.Run;
    }

    public string? FindViolation(Simulator cluster) => !HasTicked(cluster) && !WaitsForFutureRetry(cluster) ? "the schedule has stalled"
        : !HasTimedOut ? "a new workflow outlives its timeout"
        : null;

    // True if ticks are skipped for a run whose retry delay started while the clock was ahead.
    private bool WaitsForFutureRetry(Simulator cluster) =>
        _overlappedRun is { } run
        && cluster.UpNodes.FirstOrDefault()?.Replica?.Find(run)?.StatusOf(0) is { State: TaskState.RetryWait } status
        && status.Timestamp.PhysicalMs > cluster.TrueMs + HybridLogicalClock.AcceptAheadMs
        && status.Detail.RetryAtUnixMs >= status.Timestamp.PhysicalMs - HybridLogicalClock.AcceptAheadMs
        && cluster.Excuses.Use(Excuse.RetryDelayBeganInFuture, run);
}
