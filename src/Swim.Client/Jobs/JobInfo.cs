namespace Swim.Client.Jobs;

/// <summary>Identifies a job that has been enqueued.</summary>
/// <param name="Id">The ID of the job.</param>
/// <param name="Key">The key that it was enqueued with, or null.</param>
/// <param name="IsExisting">True if nothing was stored because another job has the key. The ID is then that job's.</param>
public sealed record JobInfo(string Id, string? Key = null, bool IsExisting = false);
