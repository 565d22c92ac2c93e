using System.Text.Json.Serialization;

namespace Swim.Client.Jobs;

/// <summary>Describes a job or flow that has failed for good. The handler of <c>OnFailedForGood</c> receives it.</summary>
/// <param name="Id">The ID of the failed job or flow.</param>
/// <param name="Name">The name of the job's handler, or of the flow.</param>
/// <param name="Key">Its key. It is empty if the job was enqueued without one.</param>
/// <param name="Code">The error code: one of your own, the name of an exception's type, or one of <see cref="SwimErrorCodes"/>.</param>
/// <param name="Message">The error message.</param>
/// <param name="Attempts">The number of the last attempt, or 0 if no task has failed, as after the timeout of a flow.</param>
public sealed record JobFailure(
    [property: JsonPropertyName("id")] string Id,
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("key")] string Key,
    [property: JsonPropertyName("code")] string Code,
    [property: JsonPropertyName("message")] string Message,
    [property: JsonPropertyName("attempts")] int Attempts);
