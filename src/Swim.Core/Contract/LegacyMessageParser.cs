using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Extracts two facts from error messages. Some rejections and cells have these facts only as part of a message, so the wording of the two
/// messages must not change.
/// </summary>
internal static class LegacyMessageParser
{
    /// <summary>Returns the workflow that has the key, from a KEY_TAKEN rejection. Returns null for any other rejection.</summary>
    public static WorkflowId? ParseKeyHolder(Refused rejection) =>
        // The ID is the second word of the message.
        rejection.Code == "KEY_TAKEN" && rejection.Message.Split(' ') is [_, var word, ..] && WorkflowId.TryParse(word, out var id)
            ? id
            : null;

    /// <summary>
    /// Returns the name of the lost worker from a WORKER_LOST failure, or the whole message if it is too short or lacks the expected
    /// prefix. Returns an empty string for any other failure.
    /// </summary>
    public static string ParseLostWorker(TaskFailure failure)
    {
        const string Prefix = "The worker ", Suffix = " was lost.";
        if (failure.Code != "WORKER_LOST") return "";
        var text = failure.Message;
        var hasExpectedForm = text.Length > Prefix.Length + Suffix.Length && text.StartsWith(Prefix, StringComparison.Ordinal);
        return hasExpectedForm ? text[Prefix.Length..^Suffix.Length] : text;
    }
}
