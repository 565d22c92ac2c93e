using Swim.Core.Contract;

namespace Swim.Core.Planning.Health;

/// <summary>What the end of an attempt says of the service behind its tool.</summary>
public enum AttemptHealth : byte
{
    /// <summary>
    /// Nothing: it was lost, stopped or snoozed, or its error would repeat. Otherwise declined cards would stop all payments.
    /// </summary>
    Unknown = 0,

    /// <summary>It has succeeded.</summary>
    Good = 1,

    /// <summary>It has failed in a way that its tool calls retryable, such as a timeout.</summary>
    Bad = 2,
}

internal static class AttemptHealths
{
    public static AttemptHealth Of(AttemptOutcome outcome) => outcome switch
    {
        { Kind: AttemptOutcomeKind.Succeeded } => AttemptHealth.Good,
        { Kind: AttemptOutcomeKind.Failed, Failure: { Retryable: true, IsSnooze: false } } => AttemptHealth.Bad,
        _ => AttemptHealth.Unknown,
    };
}
