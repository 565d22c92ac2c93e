using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>Represents a snapshot of a job's status, as returned by <see cref="ISwimJobs.FindAsync"/>.</summary>
/// <param name="Id">The job ID.</param>
/// <param name="Name">The name of the job's handler, such as <c>mail:welcome</c>.</param>
/// <param name="State">The state of the job.</param>
public sealed record JobStatus(string Id, string Name, JobState State)
{
    private const string WaitTool = "flow:wait";

    private static readonly long LatestMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Gets a value indicating whether the job is unfinished: it hasn't succeeded, failed permanently or been cancelled.</summary>
    public bool IsOpen => State is not (JobState.Succeeded or JobState.Failed or JobState.Cancelled);

    /// <summary>
    /// Gets when a scheduled or retrying job is due, or when a queued job became due. The value is <see langword="null"/> in other states.
    /// </summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Gets the error code of a failed or retrying job. The value is <see langword="null"/> in other states.</summary>
    public string? ErrorCode { get; init; }

    /// <summary>Gets the error message of a failed or retrying job. The value is <see langword="null"/> in other states.</summary>
    public string? ErrorMessage { get; init; }

    internal static JobStatus Of(Workflow run)
    {
        var state = StateOf(run);
        var error = state switch
        {
            JobState.Failed => ErrorOf(run, TaskState.Failed),
            JobState.Retrying => ErrorOf(run, TaskState.RetryWait),
            _ => null,
        };
        return new JobStatus(run.WorkflowId, run.Name, state)
        {
            DueAt = run.DueUnixMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(run.DueUnixMs, LatestMs)) : null,
            ErrorCode = error?.Code,
            ErrorMessage = error?.Message,
        };
    }

    private static JobState StateOf(Workflow run) => run.State switch
    {
        WorkflowState.Succeeded => JobState.Succeeded,
        WorkflowState.Failed or WorkflowState.Partial => JobState.Failed,
        WorkflowState.Cancelled => JobState.Cancelled,
        WorkflowState.Cancelling or WorkflowState.RollingBack => JobState.Running,
        _ => OpenStateOf(run),
    };

    private static JobState OpenStateOf(Workflow run) => run.Activity switch
    {
        WorkflowActivity.Running => JobState.Running,
        WorkflowActivity.Queued => JobState.Queued,
        WorkflowActivity.Retrying => JobState.Retrying,
        WorkflowActivity.Scheduled => JobState.Scheduled,
        // If the node reports no activity, the state is derived from the tasks.
        WorkflowActivity.Unspecified when run.Tasks.Any(IsExecuting) => JobState.Running,
        _ => JobState.Waiting,
    };

    private static bool IsExecuting(V1.Task task) => task is { State: TaskState.Claimed or TaskState.Running, Tool: not WaitTool };

    private static Error? ErrorOf(Workflow run, TaskState state) =>
        run.Tasks.FirstOrDefault(task => task.State == state && task.Error is not null)?.Error;
}
