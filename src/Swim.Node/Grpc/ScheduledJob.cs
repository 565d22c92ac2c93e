using Google.Protobuf.Reflection;
using Swim.Node.Calls;
using Swim.Node.Serving;
using Swim.V1;

namespace Swim.Node.Grpc;

/// <summary>Validates the job in a <c>CreateSchedule</c> request.</summary>
internal static class ScheduledJob
{
    /// <summary>Throws an API error if the job is invalid.</summary>
    public static void Validate(CreateScheduleRequest request, long nowMs)
    {
        if (request is not { Document: "", Format: "", InputJson: "", Documents.Count: 0 })
            throw ApiErrors.Invalid("A schedule with a job cannot also have document, format, input_json or documents. Remove them.");
        var job = request.Job;
        if (EnqueueJobRequest.Descriptor.Fields.InDeclarationOrder().Where(IsSet).FirstOrDefault(IsForbidden) is { } forbidden)
        {
            throw ApiErrors.Invalid(CreateScheduleRequest.Descriptor.FindFieldByName(forbidden.Name) is null
                ? $"job.{forbidden.Name} doesn't apply to a recurring job. Remove it."
                : $"Set {forbidden.Name} on the schedule, not on its job.");
        }

        JobRequestReader.Validate(job, nowMs);

        bool IsSet(FieldDescriptor field) => !Equals(field.Accessor.GetValue(job), field.Accessor.GetValue(new EnqueueJobRequest()));
    }

    private static bool IsForbidden(FieldDescriptor field) => field.Name is not ("handler" or "arguments_json" or "priority" or "attempts"
        or "backoff_ms" or "max_backoff_ms" or "timeout_ms" or "concurrency_key" or "consistency");
}
