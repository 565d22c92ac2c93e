using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The little that lists and counts need to know about a waiting job, so that the job's task states can be dropped from memory. It holds no
/// timestamps, so all similar jobs of a handler can share one instance. See docs/internals/state.md.
/// </summary>
/// <param name="Summary">The summary that lists show.</param>
/// <param name="Activity">What the job is waiting for.</param>
/// <param name="Need">The tool and capabilities that the job's task needs, or null while the task isn't ready.</param>
/// <param name="KeepsFailing">The same as <see cref="OpenWork.KeepsFailing"/>.</param>
internal sealed record IdleJob(RunSummary Summary, RunActivity Activity, TaskNeed? Need, bool KeepsFailing)
{
    /// <summary>True if the job has a concurrency limit or a rate limit.</summary>
    public bool HasLimits { get; private init; }

    /// <summary>
    /// The memory that is charged for one such job. A job's entry in the queues of its concurrency and rate limits is charged on every
    /// owner, even before the job is due, so that the memory is available by then.
    /// </summary>
    public long HeldBytes => (HasLimits ? MemoryAccount.PerPermitRequest : 0)
        + (Summary.Facts?.Labels.Sum(static label => MemoryAccount.PerSummaryLabel + (sizeof(char) * label.Length)) ?? 0);

    /// <summary>True for a waiting job whose derived state can be rebuilt from its cells.</summary>
    public static bool CanBeIdle(WorkflowCells cells, RunState run) =>
        run.Definition is { Kind: WorkflowKind.Job, Consistency: not WorkflowConsistency.Majority, Tasks: [.., var last] }
        && run[last.Index] is TaskState.Pending or TaskState.RetryWait
        && run is { HasCache: false, ViewCache: null, Effects: null, InputChecks: null, Phase: WorkflowPhase.Active }
        && cells is { Lineage: null, EventCount: 0, IsPaused: false }
        && !last.Scheduling.Placement.HasHome
        && run.LastArgumentBytes < MemoryShares.LargeValueBytes
        && (!run.Definition.IsDelayed || IsPlainDelay(run.Definition.Tasks));

    /// <summary>
    /// Returns the idle form of the job. The time at which the job is due, or since which it has been queued, is returned separately.
    /// </summary>
    public static (IdleJob Job, long DueMs) Of(WorkflowCells cells, RunState run, RunSummary summary)
    {
        // In a delayed job, task 0 is the delay and task 1 does the work.
        var task = run.Definition.Tasks[run[0].IsTerminal() ? 1 : 0];
        var (activity, dueMs) = ActivitySummary.OfTask(cells, run, task);
        var need = !task.IsControl && run.IsReadyByOwnCells(task) ? task.Need : null;
        var hasLimits = run.Definition.Tasks[^1].Scheduling.Limits.Count > 0 || run.Definition.MaxConcurrency > 0;
        return (new IdleJob(summary, activity, need, OpenWork.HasFailedOften(cells, run, task)) { HasLimits = hasLimits }, dueMs);
    }

    private static bool IsPlainDelay(IReadOnlyList<TaskDefinition> tasks) =>
        !tasks[JobConventions.WaitIndex].Arguments.ContainsKey("event") && tasks[^1].DependsOn.Count == 1;
}
