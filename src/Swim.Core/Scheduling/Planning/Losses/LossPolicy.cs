using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Defines the error codes for attempts that were lost or interrupted, and the planner's rules for them: when a task may be preempted
/// again, when it fails as POISONED, and how long its next attempt waits. Losses are counted per generation, so a manual retry starts from
/// zero.
/// </summary>
internal static class LossPolicy
{
    // Error: STOPPED (interruption)
    /// <summary>A graceful shutdown interrupted the attempt.</summary>
    public const string Stopped = "STOPPED";

    // Error: UNBEGUN (interruption). The attempt was lost before it could have started.
    /// <summary>The code of an attempt that was handed back, or that was lost too soon after its claim to have started.</summary>
    public const string NotStarted = "UNBEGUN";

    /// <summary>The code of an attempt whose worker's lease has expired.</summary>
    public const string WorkerLost = AttemptEndValue.WorkerLost;

    // Error: PREEMPTED (interruption)
    // Links: [took the slot](docs/reference/priorities-and-limits.md#preemption)
    /// <summary>A task with a higher priority took the slot.</summary>
    public const string Preempted = "PREEMPTED";

    /// <summary>The code of a task that is considered the cause of the crashes that lost its attempts.</summary>
    public const string Poisoned = "POISONED";

    /// <summary>The maximum number of times that a task is preempted.</summary>
    public const int PreemptionsMax = 3;

    /// <summary>
    /// A task that has been lost on this many different nodes or workers is POISONED, if the last loss happened during its trial. A trial
    /// is an attempt during which no other suspected task starts, so a crash can be blamed on this task. See <c>LossRecord</c>.
    /// </summary>
    public const int DistinctLocationsMax = 3;

    // The total also has a limit, because a worker may have the same ID after each crash, and a cluster may have only one or two nodes.
    private const int LossesMax = 10;

    /// <summary>The failure of an attempt that was interrupted by a graceful shutdown.</summary>
    public static readonly TaskFailure Stop = new(Stopped, "The executor stopped.", true);

    /// <summary>The failure of an attempt that its worker has handed back without calling the handler.</summary>
    public static readonly TaskFailure HandBack = new(NotStarted, "The worker handed the task back without starting it.", true);

    /// <summary>The failure of a preempted attempt.</summary>
    public static readonly TaskFailure Preemption = new(Preempted, "Stopped for a task of a higher priority.", true);

    /// <summary>Returns true if the task's next attempt may be preempted.</summary>
    public static bool MayBePreempted(WorkflowCells cells, TaskDefinition task, int generation) =>
        task.Scheduling.IsPreemptible && CountPreemptions(cells, task.Index, generation) < PreemptionsMax;

    public static bool IsPreemption(AttemptEndValue end) => end is { Lost: true, Failure.Code: Preempted };

    /// <summary>Returns the message with which the task must fail as POISONED, or null if it may be retried.</summary>
    public static string? FindPoisonReason(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (LossRecord.Of(cells, task.Index, generation) is not { HasFailedTrial: true, LossLocations: var locations }) return null;
        var distinctCount = locations.Distinct().Count();
        if (distinctCount < DistinctLocationsMax && locations.Count < LossesMax) return null;
        if (task.Need.IsForWorker) return $"The task lost its worker {locations.Count} times.";
        return distinctCount >= DistinctLocationsMax
            ? $"The task lost its executor on {distinctCount} different nodes."
            : $"The task lost its executor {locations.Count} times.";
    }

    /// <summary>
    /// Returns the delay before the attempt that follows a loss. Without a delay, a worker that stops every attempt immediately would keep
    /// the planner busy.
    /// </summary>
    public static TimeSpan RetryDelayOf(WorkflowCells cells, TaskDefinition task, int generation)
    {
        // A worker's task is retried at once as often as it takes to try `DistinctLocationsMax` workers. Other tasks never wait.
        var excessLosses = task.Need.IsForWorker ? CountLosses(cells, task.Index, generation) - DistinctLocationsMax : 0;

        // `NoRetry` only supplies the default backoff, which doubles with each further loss. The 0 means that no delay was requested.
        return excessLosses > 0 ? WorkflowDefaults.NoRetry.WaitAfter(excessLosses, 0) : TimeSpan.Zero;
    }

    private static int CountLosses(WorkflowCells cells, int task, int generation) =>
        DroppedAttempts.Of(cells, task, generation).Losses + cells.EndsOf(task, generation).Count(static ended => ended.End.Lost);

    private static int CountPreemptions(WorkflowCells cells, int task, int generation) =>
        DroppedAttempts.Of(cells, task, generation).Preemptions
        + cells.EndsOf(task, generation).Count(static ended => IsPreemption(ended.End));
}
