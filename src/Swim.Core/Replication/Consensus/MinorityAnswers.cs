using Swim.Core.Contract;

namespace Swim.Core.Replication;

/// <summary>What a node may say about job keys, cancellations and lookups while the other members may be working without it.</summary>
internal static class MinorityAnswers
{
    /// <summary>The reply to a cancellation that such a node has stored. Clients repeat it on another node.</summary>
    public static readonly Refused CancellationUnconfirmed = new(
        RefusalReason.Unavailable, JournalAgreement.NoQuorum,
        "This node has stored the cancellation, but reaches no majority of the members, which may run the work until they receive it. "
        + "Repeat the call on another node, or later.")
    {
        RetryAfter = TimeSpan.FromSeconds(1),
    };

    /// <summary>The reply, below level 7, to a call that the rule of its job key would skip.</summary>
    public static readonly Refused SkipUnconfirmed = new(
        RefusalReason.Unavailable, JournalAgreement.NoQuorum,
        "This node reaches no majority of the members, so it can't tell whether the job with this key is still open. "
        + "Repeat the call on another node, or later. After 'swim level raise', nodes store such calls.")
    {
        RetryAfter = TimeSpan.FromSeconds(1),
    };

    /// <summary>The reply to a call whose plain key belongs to a job that the other members may have cancelled.</summary>
    public static readonly Refused HolderUnconfirmed = SkipUnconfirmed with
    {
        Message = "This node reaches no majority of the members, so it can't tell whether the job with this key has been cancelled. "
            + "Repeat the call on another node, or later.",
    };

    /// <summary>The reply to a continuation if its key, or that of its parent, can't be confirmed.</summary>
    public static readonly Refused ContinuationUnconfirmed = SkipUnconfirmed with
    {
        Message = "This node reaches too few members to confirm the key of a continuation or of its parent. "
            + "Repeat the call on another node, or later.",
    };

    /// <summary>The reply to a signal for a document whose key can't be confirmed.</summary>
    public static readonly Refused SignalUnconfirmed = SkipUnconfirmed with
    {
        Message = "This node reaches too few members to confirm the key of this workflow. Send the signal again later.",
    };

    extension(TurnContext turn)
    {
        /// <summary>
        /// Like <c>IsInMinority</c>, but time doesn't end it for a demoted node, which knows that a majority is running.
        /// </summary>
        public bool IsInMinorityOrDemoted =>
            turn.IsInMinority || (turn.Placement.IsDemoted && turn.Settings.DecideAloneAfter != TimeSpan.Zero);
    }
}
