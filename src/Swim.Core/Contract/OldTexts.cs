using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// For codecs: the facts that releases up to 0.3 tell only inside a sentence. Those releases read them there too, so the two sentences
/// stay as they are while such a node can be a member.
/// </summary>
internal static class OldTexts
{
    /// <summary>The workflow that has the key; null for any other refusal.</summary>
    public static WorkflowId? HolderIn(Refused refusal) =>
        refusal.Code == "KEY_TAKEN" && refusal.Message.Split(' ') is [_, var word, ..] && WorkflowId.TryParse(word, out var id) ? id : null;

    /// <summary>The worker that was lost; empty for any other failure.</summary>
    public static string WorkerIn(TaskFailure failure)
    {
        const string Before = "The worker ", After = " was lost.";
        if (failure.Code != "WORKER_LOST") return "";
        var text = failure.Message;
        var isSentence = text.Length > Before.Length + After.Length && text.StartsWith(Before, StringComparison.Ordinal);
        return isSentence ? text[Before.Length..^After.Length] : text;
    }
}
