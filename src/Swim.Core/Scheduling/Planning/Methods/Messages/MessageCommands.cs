using System.Globalization;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Builds the commands that carry one message of a workflow method. They are derived from the committed journal alone, so every planner
/// builds the same ones, and the recipient recognizes a repetition.
/// </summary>
internal static class MessageCommands
{
    // The call ID orders a run's submissions within one millisecond by the run's number and then by the step's number.
    private const int StepShift = 35;
    private const int RunShift = 52;

    /// <summary>Returns the signal, which has no recipient yet, or null if the message only starts a workflow.</summary>
    public static SignalCommand? SignalOf(WorkflowCells run, Step step, StoredDecision stored)
    {
        var send = stored.Decision.Commands[step.CommandIndex];
        if (send.Outgoing is not { HasSignal: true } message) return null;
        return new SignalCommand(run.Submission!.Namespace, default, message.Signal, IdOf(stored, step), send.Json)
        {
            By = run.Root!.Submitter,
            Sender = run.Id,
            Headers = StepHeaders.WithSensitive(
                StepHeaders.OfMessage(run, step, message.Options?.Headers ?? default), run.Method!.Journal.Sensitive),
            DeadlineMs = send.DeadlineMs == 0 ? 0 : Math.Max(1, send.DeadlineMs - run.Method!.Journal.AheadMs),
        };
    }

    /// <summary>Returns the submission, or null if the message starts no workflow.</summary>
    /// <param name="run">The run that sends the message.</param>
    /// <param name="step">The message's step.</param>
    /// <param name="stored">The decision that opened the step.</param>
    /// <param name="name">The name of the workflow to start.</param>
    /// <param name="call">The call ID, which is used if the message has a key.</param>
    public static SubmitCommand? SubmissionOf(WorkflowCells run, Step step, StoredDecision stored, string name, CallId call)
    {
        var send = stored.Decision.Commands[step.CommandIndex];
        if (send.Outgoing is not { StartsWorkflow: true } message) return null;
        var (root, @namespace) = (run.Root!, run.Submission!.Namespace);
        var key = message.Key.Length > 0 ? message.Key : IdOf(stored, step);
        var input = message.HasSignal ? message.Input : send.Json;
        var failureHandler = root.Submission!.Options?.FailureHandler ?? "";

        // With a call ID, a job can have the key of one that was cancelled earlier. A signal must not restart its recipient in this way.
        var hasCall = message is { Options.IsReusable: true } or { HasSignal: false, Key.Length: > 0 };
        var options = (message.Options ?? new SubmissionOptions()) with
        {
            Call = hasCall ? call : default,
            Headers = StepHeaders.OfMessage(run, step, message.Options?.Headers ?? default),
            FailureHandler = failureHandler == name ? "" : failureHandler,
        };
        var id = options.AdjustId(WorkflowId.FromKey(@namespace, key, message.Definition.Span, input.Span));
        return new SubmitCommand(id, @namespace, key, message.Definition, input, root.Submission.Ack)
        {
            By = root.Submitter,
            Trace = DispatchBuilder.TraceOf(run),
            Options = !hasCall && options is { HasJobOptions: false, IsKeyGuarded: false } ? null : options,
            Aliases = message.Aliases,
            EnqueuedBy = root.Id,
        };
    }

    /// <summary>Returns the key of the step that has sent the signal with this event ID, or null if the ID has another format.</summary>
    public static ulong? StepKeyOf(string eventId) =>
        eventId.Length == 32 && ulong.TryParse(eventId.AsSpan(16), NumberStyles.AllowHexSpecifier, null, out var key) ? key : null;

    // Reusing a job key repeats the run's ID and the keys of its steps, but not the prefix. The text has the format of a generated key,
    // which needs no quorum check.
    private static string IdOf(StoredDecision stored, Step step) =>
        string.Create(CultureInfo.InvariantCulture, $"{stored.MessagePrefix:x16}{step.Key:x16}");

    /// <summary>Returns the call ID of a step whose decision had a time <paramref name="aheadMs"/> ahead of the wall clock.</summary>
    public static CallId CallIdOf(WorkflowCells run, Step step, StoredDecision stored, long aheadMs)
    {
        var wallMs = Math.Max(0, stored.Decision.TimeMs - aheadMs);
        var order = ((ulong)run.RunNumber << RunShift) | ((ulong)step.Number << StepShift) | (step.Key >> (64 - StepShift));

        // The last microsecond is used, because the decision may have reacted to a client's call in the same millisecond.
        return new CallId(((wallMs + 1) * CallId.UsPerMs) - 1, order);
    }
}
