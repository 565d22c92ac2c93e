using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Represents a snapshot of a job, as returned by <see cref="ISwimJobs.GetAsync"/> and <see cref="ISwimJobs.ListAsync"/>.
/// </summary>
/// <param name="Id">The job ID.</param>
/// <param name="Name">The name of the job's handler, such as <c>mail:welcome</c>.</param>
/// <param name="State">The state of the job.</param>
public sealed record JobDetails(string Id, string Name, JobState State)
{
    /// <summary>Gets the job key, or <see langword="null"/> if the job has none.</summary>
    public string? Key { get; init; }

    /// <summary>Gets the arguments for display, such as <c>userId: 7</c>. Long values are shortened.</summary>
    public string ArgumentSummary { get; init; } = "";

    /// <summary>Gets when the job was stored.</summary>
    public DateTimeOffset EnqueuedAt { get; init; }

    /// <summary>Gets when a scheduled or retrying job is due, or when a queued job became due.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Gets when the job finished, or <see langword="null"/> if it is unfinished.</summary>
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>Gets the error code of a failed or retrying job.</summary>
    public string? ErrorCode { get; init; }

    /// <summary>Gets the error message of a failed or retrying job. In a list, a long message is shortened.</summary>
    public string? ErrorMessage { get; init; }

    /// <summary>
    /// Gets the chain of a workflow method that has continued as a new run. The value is <see langword="null"/> for other jobs, and in a
    /// list.
    /// </summary>
    /// <remarks>
    /// All other properties except <see cref="Id"/> describe the newest run.
    /// </remarks>
    public JobChain? Chain { get; init; }

    internal static JobDetails Of(Workflow run)
    {
        var status = JobStatus.Of(run);
        return new JobDetails(status.Id, status.Name, status.State)
        {
            Key = run.Key.Length > 0 ? run.Key : null,
            ArgumentSummary = run.InputSummary,
            EnqueuedAt = DateTimeOffset.FromUnixTimeMilliseconds(run.CreatedUnixMs),
            DueAt = status.DueAt,
            FinishedAt = run.FinishedUnixMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(run.FinishedUnixMs) : null,
            ErrorCode = status.ErrorCode,
            ErrorMessage = status.ErrorMessage,
            Chain = JobChain.Of(run),
        };
    }

    internal static JobDetails Of(WorkflowSummary row)
    {
        var job = Of(new Workflow
        {
            WorkflowId = row.WorkflowId,
            Name = row.Name,
            State = row.State,
            Activity = row.Activity,
            Key = row.Key,
            InputSummary = row.Details?.InputSummary ?? "",
            CreatedUnixMs = row.CreatedUnixMs,
            DueUnixMs = row.DueUnixMs,
            FinishedUnixMs = row.FinishedUnixMs,
        });
        var error = job.State == JobState.Failed ? row.Details?.Failure : row.Details?.Retry;
        return job with { ErrorCode = error?.Code, ErrorMessage = error?.Message };
    }
}
