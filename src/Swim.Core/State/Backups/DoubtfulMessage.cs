using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>What can go wrong with a message that was sent while a backup was being taken.</summary>
internal enum MessageRisk
{
    /// <summary>The restored sender hasn't sent the message yet. The recipient recognizes it only if its payload stays the same.</summary>
    RepeatedIfChanged,

    /// <summary>The backup lacks the sender's run. A run that replaces it sends the message under another ID.</summary>
    Repeated,

    /// <summary>The backup lacks the recipient, which is a called workflow that its restored caller starts under another ID.</summary>
    Lost,
}

/// <summary>A signal or request from one workflow to another that the operator should review after a restore.</summary>
internal sealed record DoubtfulMessage(string Name, string EventId, WorkflowId Sender, WorkflowId Recipient, MessageRisk Risk);
