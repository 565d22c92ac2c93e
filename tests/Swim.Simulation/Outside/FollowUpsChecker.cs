using Swim.Core.Primitives;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Outside;

/// <summary>
/// A continuation runs only after the end that it asked for, and a final failure reaches its handler with the headers of the job. That a
/// due continuation runs is for <see cref="WorkEndsChecker"/>.
/// </summary>
internal sealed class FollowUpsChecker(Transcript transcript) : IChecker
{
    /// <summary>The headers of every job that has a failure handler.</summary>
    public static readonly byte[] Headers = [.. """{"tenant":"7"}"""u8];

    private static readonly byte[] ReportHeaders = [.. """{"swim-from-report":"1","tenant":"7"}"""u8];

    public string Name => "FollowUpsFollow";

    public bool IsEventual => true;

    /// <summary>The continuations that need the success of their parents.</summary>
    public List<(WorkflowId Id, WorkflowId Parent)> Continuations { get; } = [];

    /// <summary>The jobs that have a failure handler.</summary>
    public List<WorkflowId> Watched { get; } = [];

    public string? FindViolation(Simulator cluster)
    {
        var ends = transcript.Calls.ToLookup(static call => call.Run, static call => call.At);
        foreach (var (id, parent) in Continuations)
        {
            if (ends[$"{id}"].Any(at => !ends[$"{parent}"].Any(before => before <= at))) return $"{id} ran before the success of {parent}";
        }

        if (transcript.Reports.Find(static report => !report.Headers.Span.SequenceEqual(ReportHeaders)) is { } bare)
            return $"the report of {bare.Id} lacks its headers";
        return Watched.Select(transcript.Find).OfType<Job>().Where(job => IsUnreported(cluster, job))
            .Select(static job => $"{job} has failed, and its handler was not told").FirstOrDefault();
    }

    private bool IsUnreported(Simulator cluster, Job job) => job.View?.State == WorkflowState.Failed
        && !transcript.Reports.Exists(report => report.Id == $"{job.Id}")
        && !(cluster.Evidence.LostAllCopies(job.Id, job.Copies) && cluster.Excuses.Use(Excuse.AllCopiesLost, job));
}

/// <summary>A failure handler was told of the workflow with this ID.</summary>
internal sealed record FailureReport(string Id, ReadOnlyMemory<byte> Headers);
