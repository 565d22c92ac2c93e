using Swim.Core.Cells;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Planning;

/// <summary>What follows from the attempts of a task that were lost or stopped.</summary>
internal static class Losses
{
    /// <summary>The code of an attempt whose executor was stopped in order.</summary>
    public const string Stopped = "STOPPED";

    /// <summary>The code of an attempt that was lost too soon after its claim to have begun.</summary>
    public const string Unbegun = "UNBEGUN";

    /// <summary>The code of an attempt whose worker's lease has ended.</summary>
    public const string WorkerLost = "WORKER_LOST";

    /// <summary>The code of an attempt that gave its slot to a task of a higher priority.</summary>
    public const string Preempted = "PREEMPTED";

    /// <summary>The code of a task that is taken for the cause of its losses.</summary>
    public const string Poisoned = "POISONED";

    /// <summary>A task is preempted at most so often.</summary>
    public const int PreemptionsMax = 3;

    /// <summary>A task that lost so many different nodes or workers is POISONED, if the last loss came during its trial.</summary>
    public const int PlacesMax = 3;

    // A worker may have the same ID after each crash, and a cluster may have only one or two nodes.
    private const int CountMax = 10;

    /// <summary>How an attempt ends that an orderly stop has interrupted.</summary>
    public static readonly TaskFailure Stop = new(Stopped, "The executor stopped.", true);

    /// <summary>How a preempted attempt ends.</summary>
    public static readonly TaskFailure Preemption = new(Preempted, "Stopped for a task of a higher priority.", true);

    /// <summary>True where the task's next attempt may be preempted.</summary>
    public static bool MayBePreempted(WorkflowCells cells, TaskDefinition task, int generation) =>
        task.Scheduling.IsPreemptible
        && cells.EndsOf(task.Index, generation).Count(static end => end.End is { Lost: true, Failure.Code: Preempted }) < PreemptionsMax;

    /// <summary>Why the task is taken for the cause of its losses; null where it is not.</summary>
    public static string? WhyPoisoned(WorkflowCells cells, TaskDefinition task, int generation)
    {
        if (LossRecord.Of(cells, task.Index, generation) is not { HasFailedTrial: true, Places: var places }) return null;
        var different = places.Distinct().Count();
        if (different < PlacesMax && places.Count < CountMax) return null;
        if (task.Need.IsForWorker) return $"The task lost its worker {places.Count} times.";
        return different >= PlacesMax
            ? $"The task lost its executor on {different} different nodes."
            : $"The task lost its executor {places.Count} times.";
    }

    /// <summary>How long the next attempt waits. A worker that stops each attempt at once must not keep the planner busy.</summary>
    public static TimeSpan PauseOf(WorkflowCells cells, TaskDefinition task, int generation)
    {
        var beyond = task.Need.IsForWorker ? cells.EndsOf(task.Index, generation).Count(static end => end.End.Lost) - PlacesMax : 0;
        return beyond > 0 ? WorkflowDefaults.NoRetry.WaitAfter(beyond, 0) : TimeSpan.Zero;
    }
}
