using Swim.Core.Workflows;
using Swim.V1;

namespace Swim.Node.Web.Screens;

/// <summary>
/// Composes the sentence at the top of the dashboard's run screen, which gives the run's outcome, the reason for its failure, or what it is
/// waiting for.
/// </summary>
internal sealed class RunHeadline(Visit visit, Workflow run, WorkflowSummary summary, IReadOnlyList<V1.Task> steps)
{
    private const int MessageLengthMax = 200;
    private const int DepthMax = 4;

    // The wait reasons that are worth a headline, in order of priority. Reasons that a person can fix come first.
    private static readonly WaitReason[] ReportedReasons =
    [
        WaitReason.Paused, WaitReason.NoMember, WaitReason.Breaker, WaitReason.Majority, WaitReason.NotReady, WaitReason.Planner,
        WaitReason.Retry, WaitReason.Limit, WaitReason.Event, WaitReason.Child, WaitReason.Slot,
    ];

    private string Elapsed => visit.Clock.Duration(run.CreatedUnixMs, run.FinishedUnixMs);

    // For a job, only the execution time counts, and not the time for which the job was delayed.
    private string SuccessElapsed => run.Method is null && steps is [{ Id: JobConventions.TaskId, StartedUnixMs: > 0 } job]
        ? visit.Clock.Duration(job.StartedUnixMs, job.FinishedUnixMs)
        : Elapsed;

    public async Task<string> BuildAsync() => run switch
    {
        _ when summary.Details?.Block is { } block => DescribeBlock(block),
        { Rollback.Failed: > 0 } => DescribeFailedCompensation(),
        { State: WorkflowState.Succeeded, Chain: { NextId.Length: > 0 } chain } =>
            $"Succeeded in {Elapsed}, and continued as run {DisplayText.Number(chain.RunNumber + 1)}.",
        { State: WorkflowState.Succeeded } =>
            $"Succeeded in {SuccessElapsed}.{(run.OutputError.Length > 0 ? $" No output: {run.OutputError}" : "")}",
        { State: WorkflowState.Failed or WorkflowState.Partial } => DescribeFailure(),
        { State: WorkflowState.Cancelled, SupersededBy: [_, ..] successor, ParentId: "" } =>
            $"Superseded after {Elapsed} by {Visit.ShortId(successor)}, which has the same key.",
        { State: WorkflowState.Cancelled } => $"Cancelled{(run.CancelledBy.Length > 0 ? $" by {run.CancelledBy}" : "")} after {Elapsed}.",
        { State: WorkflowState.Cancelling } => "Cancelling: running tasks are stopped, and cleanup tasks run.",
        { Paused: true } => "Paused: no new tasks start until you resume the run.",
        _ => await DescribeWaitAsync().ConfigureAwait(false) ?? DescribeProgress(),
    };

    private static string FormatError(string code, string message) =>
        $"{code}: {DisplayText.FirstLine(message, MessageLengthMax)}".TrimEnd(' ', ':');

    // If the method itself is blocked, the page shows the full cause below the headline.
    private static string DescribeBlock(FirstFailure block) => block switch
    {
        { Task: [_, ..] } => $"{block.Task} is blocked by {FormatError(block.Code, block.Message)}",
        { Code: Forks.Code } => "Blocked: its history has forked.",
        _ => "Blocked: the method cannot continue. No compensation runs, and the method resumes after you fix the cause.",
    };

    private string SubjectOf(string path) => run.Method is null ? DisplayText.TaskName(path) : "The method";

    private string DescribeFailedCompensation() =>
        run.Rollback.Effects.FirstOrDefault(static item => item.State == EffectState.Failed) is { } effect
        ? $"The compensation for {effect.Task} has failed with {FormatError(effect.Error?.Code ?? "", effect.Error?.Message ?? "")}"
        : "A compensation has failed.";

    private string DescribeFailure()
    {
        if (summary.Details?.Failure is { } first)
            return $"{SubjectOf(first.Task)} has failed with {FormatError(first.Code, first.Message)}";
        var failed = run.Tasks.Where(static task => task is { State: TaskState.Failed or TaskState.Cancelled, Error: not null });
        return failed.MinBy(static task => task.FinishedUnixMs) is { } task
            ? $"{SubjectOf(task.Id)} has failed with {FormatError(task.Error.Code, task.Error.Message)}"
            : $"Failed after {Elapsed}.";
    }

    private string DescribeProgress()
    {
        if (run is { State: WorkflowState.RollingBack, Rollback: { } rollback })
            return $"Rolling back: {DisplayText.Count(rollback.Undone, "effect")} compensated, {DisplayText.Number(rollback.Owed)} pending.";
        if (steps is [{ Executor: "", ChildId: "", Progress: { } method }]) return $"Running: {method.Message}.";
        if (steps is [{ Id: JobConventions.TaskId, State: TaskState.Running or TaskState.Claimed } job])
            return $"Attempt {job.Attempt} is running on {visit.NameOf(job.Executor)}.";
        var running = steps.Where(static task => task.State is TaskState.Running or TaskState.Claimed)
            .Select(static task => task.Id).ToList();
        var finished = steps.Count(static task => task.State >= TaskState.Succeeded);
        var progress = $"{DisplayText.Number(finished)} of {DisplayText.Count(steps.Count, "task")} finished.";
        return running.Count == 0 ? progress : $"Running {DisplayText.SummarizeNames(running, running.Count, 3)}; {progress}";
    }

    // Explains what the run is waiting for, following child workflows if necessary. Returns null if the run is making progress.
    private async Task<string?> DescribeWaitAsync()
    {
        if (summary.Details?.Waits.FirstOrDefault(static wait => wait.Approval) is { } approval)
            return $"{approval.Task} is waiting for approval{await DeadlineOfAsync(approval).ConfigureAwait(false)}.";
        var hasStarted = run.Method is not null && run.Tasks[^1].State != TaskState.Pending;
        if (run.Activity == WorkflowActivity.Scheduled && !hasStarted) return $"Scheduled for {FormatTime(run.DueUnixMs)}.";
        if (run.Activity == WorkflowActivity.Retrying && summary.Details is { Retry: { } failure, RetryAttempt: var attempt })
            return $"{DisplayText.TaskPrefix(failure.Task)}Attempt {attempt} failed ({failure.Code}). The next is due at {FormatTime(run.DueUnixMs)}.";
        var (api, id, path) = (visit.Visitor.Workflows, run.WorkflowId, "");
        for (var depth = 0; depth < DepthMax; depth++)
        {
            var explanation = await ApiResult.CaptureAsync(api.ExplainWorkflowAsync(new() { Namespace = visit.Namespace, WorkflowId = id }))
                .ConfigureAwait(false);
            var first = explanation.Value?.Tasks.Where(static item => ReportedReasons.Contains(item.Reason))
                .MinBy(static item => Array.IndexOf(ReportedReasons, item.Reason));
            if (first is null || (first.Reason == WaitReason.Slot && run.Tasks.Any(static task => task.State == TaskState.Running)))
                return null;
            if (first.Reason != WaitReason.Child) return DisplayText.TaskPrefix(path + first.Task) + TextOf(first);
            var request = new GetWorkflowRequest { Namespace = visit.Namespace, WorkflowId = id, TaskId = first.Task };
            var parent = await ApiResult.CaptureAsync(api.GetWorkflowAsync(request)).ConfigureAwait(false);
            if (parent.Value?.Tasks is not [{ ChildId: [_, ..] child }]) return null;
            (id, path) = (child, $"{path}{first.Task}/");
        }

        return null;
    }

    private async Task<string> DeadlineOfAsync(EventWait wait)
    {
        var request = new ExplainWorkflowRequest { Namespace = visit.Namespace, WorkflowId = run.WorkflowId, TaskId = wait.Task };
        var explanation = await ApiResult.CaptureAsync(visit.Visitor.Workflows.ExplainWorkflowAsync(request)).ConfigureAwait(false);
        return explanation.Value?.Tasks is [{ UntilUnixMs: > 0 and var untilMs }] ? $". It times out at {FormatTime(untilMs)}" : "";
    }

    // The node's explanation has the time in UTC, so it is reworded in the user's time zone.
    private string TextOf(TaskExplanation wait)
    {
        if (wait is not { Reason: WaitReason.Event, UntilUnixMs: > 0 }) return wait.Text;
        var awaited = wait.Event.Length > 0 ? $" for the event '{wait.Event}'" : "";
        return $"It waits{awaited} until {visit.Clock.Text(wait.UntilUnixMs)}.";
    }

    private string FormatTime(long unixMs) => $"{visit.Clock.Text(unixMs)}, {visit.Clock.Relative(unixMs)}";
}
