using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>
/// What an attempt's outcome indicates about the health of the service that its tool calls. Circuit breakers, adaptive limits and learned
/// routing use it.
/// </summary>
internal enum AttemptHealth : byte
{
    /// <summary>
    /// The outcome indicates nothing: the attempt was lost, stopped or snoozed, or its error is permanent. If permanent errors counted,
    /// declined cards would stop all payments.
    /// </summary>
    Unknown = 0,

    /// <summary>The attempt succeeded.</summary>
    Good = 1,

    /// <summary>The attempt failed with an error that its tool considers retryable, such as a timeout.</summary>
    Bad = 2,
}

/// <summary>Classifies the outcome of an attempt as an <c>AttemptHealth</c>.</summary>
internal static class AttemptHealths
{
    public static AttemptHealth Of(AttemptOutcome outcome) => outcome switch
    {
        { Kind: AttemptOutcomeKind.Succeeded } => AttemptHealth.Good,
        { Kind: AttemptOutcomeKind.Failed, Failure: { Retryable: true, IsSnooze: false } } => AttemptHealth.Bad,
        _ => AttemptHealth.Unknown,
    };
}
