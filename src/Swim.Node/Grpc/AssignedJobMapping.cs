using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Grpc;

/// <summary>Converts what a dispatch says about its job for a worker's assignment.</summary>
internal static class AssignedJobMapping
{
    public static V1.AssignedJob? ToProto(Dispatch dispatch) => dispatch.ForWorker?.Job is not { } job ? null : new()
    {
        SubmittedBy = job.SubmittedBy,
        Key = job.Key,
        CreatedUnixMs = job.CreatedUnixMs,
        Labels = { RunLabels.ToMap(job.Labels) },
        Generation = dispatch.Attempt.Generation,
        Executor = job.Executor,
    };
}
