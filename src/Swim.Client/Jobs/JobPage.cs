namespace Swim.Client.Jobs;

/// <summary>Represents one page of jobs.</summary>
/// <param name="Jobs">The jobs, with the most recently enqueued first.</param>
public sealed record JobPage(IReadOnlyList<JobDetails> Jobs)
{
    /// <summary>Gets the <see cref="JobQuery.PageToken"/> of the next page, or <see langword="null"/> if this is the last page.</summary>
    public string? NextPageToken { get; init; }

    /// <summary>Gets a value indicating whether jobs may be missing because part of the cluster didn't respond.</summary>
    public bool IsIncomplete { get; init; }
}
