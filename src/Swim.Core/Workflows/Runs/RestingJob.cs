using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Runs.Activities;
using Swim.Core.Workflows;

namespace Swim.Core.Runs;

/// <summary>
/// What lists and counts need of a job that only waits, so that its states can be dropped. It has no time, so the jobs of a handler share
/// one. Design: docs/internals/state.md.
/// </summary>
/// <param name="Summary">What lists show.</param>
/// <param name="Activity">What it waits for.</param>
/// <param name="Need">What its task needs. It is null while the task is not ready.</param>
/// <param name="KeepsFailing">As <see cref="OpenWork.KeepsFailing"/>.</param>
internal sealed record RestingJob(RunSummary Summary, RunActivity Activity, TaskNeed? Need, bool KeepsFailing)
{
    public bool HasLimits { get; private init; }

    /// <summary>Its place in the lines of its limits counts on every owner and before it is due, so that there is room for it then.</summary>
    public long HeldBytes => (HasLimits ? HeldMemory.OfPassage : 0)
        + (Summary.Facts?.Labels.Sum(static label => HeldMemory.OfSummaryLabel + (sizeof(char) * label.Length)) ?? 0);

    /// <summary>True for a waiting job whose derived state can be rebuilt from its cells.</summary>
    public static bool IsPossible(WorkflowCells cells, RunState run) =>
        run.Definition is { Kind: WorkflowKind.Job, Consistency: not WorkflowConsistency.Majority, Tasks: [.., var last] }
        && run[last.Index] is TaskState.Pending or TaskState.RetryWait
        && run is { HasMemory: false, Shown: null, Effects: null, Comparisons: null, Phase: WorkflowPhase.Active }
        && cells is { Lineage: null, EventCount: 0, IsPaused: false }
        && !last.Scheduling.Placement.HasHome
        && run.LastArgumentBytes < MemoryShares.LargeValueBytes
        && (!run.Definition.IsDelayed || IsPlainDelay(run.Definition.Tasks));

    /// <summary>Returns it with the time of its activity.</summary>
    public static (RestingJob Job, long DueMs) Of(WorkflowCells cells, RunState run, RunSummary summary)
    {
        var task = run.Definition.Tasks[run[0].IsTerminal() ? 1 : 0];
        var (activity, dueMs) = OwnActivity.OfTask(cells, run, task);
        var need = !task.IsControl && run.IsReadyByOwnCells(task) ? task.Need : null;
        var hasLimits = run.Definition.Tasks[^1].Scheduling.Limits.Count > 0 || run.Definition.MaxConcurrency > 0;
        return (new RestingJob(summary, activity, need, OpenWork.HasFailedOften(cells, run, task)) { HasLimits = hasLimits }, dueMs);
    }

    private static bool IsPlainDelay(IReadOnlyList<TaskDefinition> tasks) =>
        !tasks[Jobs.Wait].Arguments.ContainsKey("event") && tasks[^1].DependsOn.Count == 1;
}
