using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;

namespace Swim.Core.Api;

/// <summary>
/// Keeps doubles near the limits of their range out of a cluster below <see cref="ClusterVersion.V7"/>. An older member can't parse a value
/// that contains such a number, and would read the whole value as null.
/// </summary>
internal static class ExtremeNumberGate
{
    private const string Reason = "A number of 1e308 or more, or with a digit beyond 1e-308, needs language level 7, which the cluster "
        + "doesn't use yet. Send it as a string, or upgrade all nodes and then run 'swim level raise'.";

    private static readonly TaskFailure Failure = new("INVALID_RESULT", Reason, Retryable: false);

    /// <summary>Returns the rejection for a command that would store such a number too early, or null.</summary>
    public static Refused? Check(BucketCommand command, int level) => level < ClusterVersion.V7 && HasExtreme(command)
        ? new Refused(RefusalReason.FailedPrecondition, "MEMBER_TOO_OLD", Reason)
        : null;

    /// <summary>Returns the outcome of a built-in tool, or a failure in its place.</summary>
    public static AttemptOutcome Filter(AttemptOutcome outcome, int level) => level < ClusterVersion.V7 && IsInOutput(outcome.Output)
        ? outcome with { Kind = AttemptOutcomeKind.Failed, Output = default, Failure = Failure }
        : outcome;

    /// <summary>Returns a worker's input, or a failure in place of its result.</summary>
    public static WorkerInput Filter(WorkerInput input, int level) =>
        level < ClusterVersion.V7 && input is ResultInput result && IsInOutput(result.Output)
            ? result with { Kind = AttemptOutcomeKind.Failed, Output = default, Failure = Failure }
            : input;

    private static bool HasExtreme(BucketCommand command) => command switch
    {
        SubmitCommand submit => IsIn(submit.Definition, submit.Input),
        ScheduleCommand schedule => IsIn(schedule.Definition, schedule.Input),
        SignalCommand signal => IsIn(signal.Payload),
        _ => false,
    };

    private static bool IsInOutput(ReadOnlyMemory<byte> output)
    {
        if (DecisionAnswer.Decode(output) is { } decision)
        {
            return decision.Documents.Any(static document => IsIn(document)) || decision.Commands.Any(static command =>
                IsIn(command.Json) || (command.Outgoing is { } message && IsIn(message.Definition, message.Input)));
        }

        if (!ReturnedWorkflow.IsEncodedIn(output)) return IsIn(output);
        var (definition, input) = ReturnedWorkflow.Decode(output);
        return IsIn(definition, input);
    }

    private static bool IsIn(ReadOnlyMemory<byte> json, ReadOnlyMemory<byte> other = default) =>
        JsonNumberScanner.HasExtreme(json.Span) || JsonNumberScanner.HasExtreme(other.Span);
}
