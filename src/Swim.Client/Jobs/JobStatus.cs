using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>Specifies how far a job has come.</summary>
public enum JobState
{
    /// <summary>It waits for its time, for another job, or for a free slot.</summary>
    Waiting = 0,

    /// <summary>An attempt runs, or the job is being cancelled.</summary>
    Running = 1,

    /// <summary>It waits for its next attempt, after a failure or a snooze.</summary>
    Retrying = 2,

    /// <summary>It has succeeded.</summary>
    Succeeded = 3,

    /// <summary>It has failed for good.</summary>
    Failed = 4,

    /// <summary>It was cancelled or replaced.</summary>
    Cancelled = 5,
}

/// <summary>Describes a job at the time when it was looked up.</summary>
/// <param name="Id">The ID of the job.</param>
/// <param name="Name">The name of its handler.</param>
/// <param name="State">How far it has come.</param>
public sealed record JobStatus(string Id, string Name, JobState State)
{
    private const string WaitTool = "flow:wait";

    /// <summary>Gets a value indicating whether the job has not ended yet.</summary>
    public bool IsOpen => State is JobState.Waiting or JobState.Running or JobState.Retrying;

    /// <summary>Gets the error code if the job has failed or is retrying, and null otherwise.</summary>
    public string? ErrorCode { get; init; }

    /// <summary>Gets the message that belongs to <see cref="ErrorCode"/>.</summary>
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
        return new JobStatus(run.WorkflowId, run.Name, state) { ErrorCode = error?.Code, ErrorMessage = error?.Message };
    }

    private static JobState StateOf(Workflow run) => run.State switch
    {
        WorkflowState.Succeeded => JobState.Succeeded,
        WorkflowState.Failed or WorkflowState.Partial => JobState.Failed,
        WorkflowState.Cancelled => JobState.Cancelled,
        WorkflowState.Cancelling or WorkflowState.RollingBack => JobState.Running,
        _ when HasWork(run, TaskState.Claimed) || HasWork(run, TaskState.Running) => JobState.Running,
        _ => HasWork(run, TaskState.RetryWait) ? JobState.Retrying : JobState.Waiting,
    };

    private static bool HasWork(Workflow run, TaskState state) => run.Tasks.Any(task => task.State == state && task.Tool != WaitTool);

    private static Error? ErrorOf(Workflow run, TaskState state) =>
        run.Tasks.FirstOrDefault(task => task.State == state && task.Error is not null)?.Error;
}
