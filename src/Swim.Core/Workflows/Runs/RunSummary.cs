using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// The facts about a run that lists display and filter by. The summary stays in memory after the run's task states have been dropped.
/// </summary>
/// <param name="Namespace">The namespace of the submission.</param>
/// <param name="Name">The workflow's name.</param>
/// <param name="Outcome">The workflow's state, which is final once the workflow has finished.</param>
/// <param name="OpenState">The state to show instead while the outcome isn't durable enough to show.</param>
/// <param name="Tasks">The number of tasks.</param>
/// <param name="Ended">The number of finished tasks.</param>
/// <param name="Failed">The number of failed tasks.</param>
/// <param name="FinishedMs">
/// The time at which the last task or compensation finished, in Unix milliseconds, or 0 while the run is open.
/// </param>
internal sealed record RunSummary(
    string Namespace, string Name, WorkflowState Outcome, WorkflowState OpenState, int Tasks, int Ended, int Failed, long FinishedMs)
{
    public const int MessageBytesMax = 200;

    /// <summary>Builds the summary of the run's current state.</summary>
    public static RunSummary Of(WorkflowCells cells, RunState run) => new(
        cells.Submission!.Namespace, run.Definition.Name, run.Outcome, run.Open, run.Definition.Tasks.Count, run.EndedCount,
        run.CountOf(TaskState.Failed), run.Outcome.IsTerminal() ? FinishTimeMsOf(cells, run) : 0)
    {
        Facts = FactsOf(cells, run),
        Failure = run.Outcome is WorkflowState.Failed or WorkflowState.Partial ? FailureOf(cells, run) : null,
        HasUndos = run.Effects is not null,
        IsHaltedByFork = run.Method is not null && cells is { Lineage: null, IsHaltedByFork: true },
        Added = CountAddedTasks(run),
        DelayEndMs = DelayEndOf(cells, run),
    };

    /// <summary>The run's labels, pause, parent and rollback counts. Null if it has none of these.</summary>
    public RunFacts? Facts { get; private init; }

    /// <summary>The first failed task. Null unless the workflow has failed, completely or partially, because of a task.</summary>
    public DirectFailure? Failure { get; private init; }

    /// <summary>True for a top-level workflow that uses compensations (undos).</summary>
    public bool HasUndos { get; private init; }

    /// <summary>True if the workflow has finished, and has an effect that nothing compensates and that an operator must settle.</summary>
    /// <remarks>In a workflow that didn't succeed, a failed compensation can also hold up others, which aren't stray.</remarks>
    public bool HasStrayEffects =>
        Outcome.IsTerminal() && Facts?.Rollback is { Owed: > 0 } rollback && (Outcome == WorkflowState.Succeeded || rollback.Failed == 0);

    /// <summary>True if the workflow has succeeded, and has a step that may have taken effect without answering.</summary>
    public bool HasUnknownEffects => Outcome == WorkflowState.Succeeded && Facts?.Rollback?.Unknown > 0;

    /// <summary>
    /// True for a top-level workflow method that is halted because two conflicting branches of a journal in its tree were committed.
    /// </summary>
    public bool IsHaltedByFork { get; private init; }

    /// <summary>
    /// Counts the helper tasks that the C# client added to the user's steps, such as a job's delay, and how many of them have finished.
    /// </summary>
    public AddedTaskCount Added { get; private init; }

    /// <summary>The time at which a job's delay ended, in Unix milliseconds. It is 0 until then, and for other workflows.</summary>
    public long DelayEndMs { get; init; }

    public static RunFacts? FactsOf(WorkflowCells cells, RunState run)
    {
        var isPaused = cells is { Lineage: null, IsPaused: true } && !run.Outcome.IsTerminal();
        var rollback = RollbackViews.CountsOf(cells, run);
        var labels = InheritedLabels.Merge(run.Definition.Labels, cells);
        return isPaused || labels.Count > 0 || cells.Lineage is not null || rollback is not null
            ? new RunFacts(labels, isPaused, cells.Lineage?.Parent) { Rollback = rollback }
            : null;
    }

    private static long DelayEndOf(WorkflowCells cells, RunState run) =>
        run.Definition.IsDelayed && run[JobConventions.WaitIndex].IsTerminal()
            ? cells.StatusOf(JobConventions.WaitIndex)?.Timestamp.PhysicalMs ?? 0
            : 0;

    private static AddedTaskCount CountAddedTasks(RunState run)
    {
        var (added, ended) = (run.Definition.Added, 0);
        for (var at = 0; at < added.Count; at++) ended += run[added[at]].IsTerminal() ? 1 : 0;
        return new AddedTaskCount(added.Count, ended);
    }

    private static DirectFailure? FailureOf(WorkflowCells cells, RunState run)
    {
        if ((run.FirstFailed() ?? run.FirstFailedHandler()) is not { } index) return null;
        var (task, failure) = (run.Definition.Tasks[index], cells.StatusOf(index)!.Detail.Failure);
        var details = new RunFailure(task.Id, task.Tool, failure.Code, CellPayloads.Clip(failure.Message, MessageBytesMax));
        return new DirectFailure(details, failure.Code == FlowCodes.ChildFailed ? cells.ChildIdOf(index) : null);
    }

    private static long FinishTimeMsOf(WorkflowCells cells, RunState run)
    {
        var last = run.Effects?.LatestMs ?? 0;
        foreach (var task in run.Definition.Tasks)
        {
            if (cells.StatusOf(task.Index) is { } status && status.State.IsTerminal()) last = Math.Max(last, status.Timestamp.PhysicalMs);
        }

        return last == 0 ? cells.Created.PhysicalMs : last;
    }
}

/// <summary>
/// The first failure among a run's own tasks, and the child workflow that caused it, if any. A summary doesn't include the child's failure,
/// because that would derive the states of all children at once during startup.
/// </summary>
internal sealed record DirectFailure(RunFailure Details, WorkflowId? Child);
