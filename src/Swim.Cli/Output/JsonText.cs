using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Swim.Client;

namespace Swim.Cli.Output;

/// <summary>
/// Formats the output of <c>-o json</c>. A message from protos/swim/v1 is written on one line in protobuf's JSON mapping: with the field
/// names of the .proto file, enum values by name, 64-bit integers as strings, and every field present.
/// </summary>
public static class JsonText
{
    private static readonly JsonSerializerOptions Options =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonFormatter Formatter =
        new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true).WithFormatDefaultValues(true));

    /// <summary>Returns the message as one line, without a line break.</summary>
    public static string Of(IMessage message) => Formatter.Format(message);

    /// <summary>Formats a failed API call as <c>{"error":{"status","code","message","retryable","retry_after_ms"}}</c>.</summary>
    public static string Of(SwimException failure) => Error(
        EnumText.Of(failure.Status), failure.Code, failure.Message, failure.Retryable, (long)failure.RetryAfter.TotalMilliseconds);

    /// <summary>
    /// Formats an ambiguous ID as an error with an additional <c>candidates</c> array, which has the summaries of the matching workflows.
    /// </summary>
    public static string Of(AmbiguousIdException exception)
    {
        var error = JsonNode.Parse(Error("INVALID_ARGUMENT", AmbiguousIdException.Code, exception.Message, false, 0))!;
        error["error"]!["candidates"] = new JsonArray([.. exception.Candidates.Select(candidate => JsonNode.Parse(Of(candidate)))]);
        return error.ToJsonString(Options);
    }

    /// <summary>Formats an error that occurred in the CLI itself, in the same shape as a failed API call.</summary>
    public static string Error(string status, string message) => Error(status, status, message, false, 0);

    private static string Error(string status, string code, string message, bool retryable, long retryAfterMs) => new JsonObject
    {
        ["error"] = new JsonObject
        {
            ["status"] = status,
            ["code"] = code,
            ["message"] = message,
            ["retryable"] = retryable,
            ["retry_after_ms"] = retryAfterMs,
        },
    }.ToJsonString(Options);
}
