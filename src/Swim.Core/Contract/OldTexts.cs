using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Extracts two facts from error messages, for the codecs that exchange data with releases up to 0.3. Those releases have no fields for
/// these facts, and both write and parse them as part of a message. The wording of the two messages must not change while such a node can
/// be a cluster member.
/// </summary>
internal static class OldTexts
{
    /// <summary>Returns the workflow that has the key, from a KEY_TAKEN rejection. Returns null for any other rejection.</summary>
    public static WorkflowId? HolderIn(Refused refusal) =>
        refusal.Code == "KEY_TAKEN" && refusal.Message.Split(' ') is [_, var word, ..] && WorkflowId.TryParse(word, out var id) ? id : null;

    /// <summary>Returns the name of the lost worker, from a WORKER_LOST failure. Returns an empty string for any other failure.</summary>
    public static string WorkerIn(TaskFailure failure)
    {
        const string Before = "The worker ", After = " was lost.";
        if (failure.Code != "WORKER_LOST") return "";
        var text = failure.Message;
        var isSentence = text.Length > Before.Length + After.Length && text.StartsWith(Before, StringComparison.Ordinal);
        return isSentence ? text[Before.Length..^After.Length] : text;
    }
}
