using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>What the <c>MessageCourier</c> must do after a reply.</summary>
internal enum DeliveryAction
{
    /// <summary>Send the next command now.</summary>
    Continue,

    /// <summary>Send the command again after a delay.</summary>
    Retry,

    /// <summary>Store the recipient's run, and wait until a quorum has it. Only then may the signal be sent.</summary>
    Address,

    /// <summary>Store the submission's new call ID, and wait until a quorum has it. Only then may the submission be sent again.</summary>
    Reissue,

    /// <summary>Store the run that the recipient has continued as, and send the signal there.</summary>
    Follow,

    /// <summary>The request is stored, but has no reply yet.</summary>
    AwaitReply,

    /// <summary>Store the outcome.</summary>
    Finish,
}

/// <summary>
/// The progress of one message from a workflow method to another workflow. It chooses each command from the reply to the previous one, as a
/// client would: it finds the recipient, starts it if necessary, and then sends the signal along the recipient's chain of runs.
/// </summary>
internal sealed class Delivery
{
    // Error: OUTCOME_UNKNOWN (workflow logic)
    // Links: [message](docs/guide/workflow-messages.md#handle-errors)
    // Remedy: Check whether the message took effect.
    /// <summary>The recipient of a message was deleted before it could confirm the message.</summary>
    public const string OutcomeUnknown = "OUTCOME_UNKNOWN";

    // Any other rejection may pass, and may hide an earlier try that has succeeded.
    private static readonly string[] FinalCodes =
    [
        "WORKFLOW_ENDED", "NO_REPLY", "NOT_A_METHOD", "UNKNOWN_EVENT", "UNCLEAR_ANSWER", "TOO_MANY_EVENTS", "KEY_TAKEN",
        SignalCommand.Expired, InheritedLabels.TooManyCode,
    ];

    private readonly OutgoingMessage _message;
    private readonly SignalCommand? _signal;
    private readonly string _name;
    private SubmitCommand? _submission;
    private bool _mayHaveArrived;

    /// <param name="namespace">The namespace of the sender and the recipient.</param>
    /// <param name="message">The message.</param>
    /// <param name="signal">The signal without its recipient, or null.</param>
    /// <param name="submission">The submission that starts the recipient, or null.</param>
    /// <param name="name">The name that the recipient must have if the message can start it.</param>
    public Delivery(string @namespace, OutgoingMessage message, SignalCommand? signal, SubmitCommand? submission, string name)
    {
        (Namespace, _message, _signal, _submission, _name) = (@namespace, message, signal, submission, name);
        Command = FirstCommand;
    }

    public string Namespace { get; }

    /// <summary>The command to send next. The caller chooses how long a request waits for its reply.</summary>
    public BucketCommand Command { get; private set; }

    /// <summary>The recipient's run to which the signal is sent, or zero until that is known.</summary>
    public WorkflowId Run { get; private set; }

    /// <summary>The step's result or error, once the action is <c>Finish</c>.</summary>
    public RequestReply? Outcome { get; private set; }

    /// <summary>
    /// The call ID to use if the submission's own is rejected as being in the future. It is earlier only if the decision was restamped.
    /// </summary>
    public CallId CorrectedCall { get; init; }

    /// <summary>The call ID that has replaced the one from the journal, or zero.</summary>
    public CallId ReissuedCall { get; private set; }

    public bool IsRequest => _message.IsRequest;

    private BucketCommand FirstCommand => _signal is null ? _submission!
        : _message.Recipient is { } id ? Inspect(id)
        : new FindCommand(Namespace, _message.Key);

    /// <summary>
    /// Continues with the call ID or at the run that an earlier planner may have used. Returns false if the record has neither.
    /// </summary>
    public bool TryResume(DeliveryRecord record)
    {
        if (record.Call != default) Reissue(record.Call);
        if (_signal is null || record.Run == default) return record.Call != default;
        _mayHaveArrived = true;
        SendTo(record.Run, DeliveryAction.Address);
        return true;
    }

    /// <summary>Fails a request whose deadline has passed, and returns true, provided that it can't have been sent.</summary>
    public bool TryExpire(long wallMs)
    {
        if (Run != default || _signal is not { DeadlineMs: > 0 and var deadlineMs } || deadlineMs > wallMs) return false;
        Fail(SignalCommand.Expired, "The deadline passed before the request could be sent, so it is never handled.");
        return true;
    }

    public DeliveryAction OnReply(Reply reply) => (Command, reply) switch
    {
        (SignalCommand, _) => OnSignalReply(reply),
        (FindCommand, Found found) => _submission is null ? SendTo(found.Id, DeliveryAction.Address) : Continue(Inspect(found.Id)),
        (FindCommand, Refused { Code: "KEY_NOT_FOUND" }) when _submission is not null => Continue(_submission),
        (SubmitCommand, Submitted submitted) => submitted.Existing && _signal is not null
            ? Continue(Inspect(submitted.Id))
            : OnRecipientFound(submitted.Id),
        (SubmitCommand { Options.Call.UnixUs: > 0 }, Refused { Call: { } call }) => Reissue(call),
        (SubmitCommand { Options.Call: var call }, Refused { Code: "CALL_AHEAD" }) when CorrectedCall < call => Reissue(CorrectedCall),
        (SubmitCommand { Options: not { IsReusable: true } }, Refused { Code: "KEY_TAKEN", Holder: { } holder }) =>
            Continue(Inspect(holder)),
        (GetCommand, Shown shown) => OnInspected(shown.View),

        // A deleted job still holds its key, and has no name left to compare.
        (GetCommand get, Refused { Reason: RefusalReason.NotFound }) when _signal is null => OnRecipientFound(get.Id),
        (_, Refused { Reason: RefusalReason.NotFound } deleted) when _signal is not null && _submission is not null =>
            Fail("WORKFLOW_ENDED", $"The entity has finished, and its key hasn't expired yet. {deleted.Message}"),
        _ => OnRejected(reply),
    };

    // The ID of a job with a reusable key depends on its call ID, so two planners with different ones would store two jobs.
    private DeliveryAction Reissue(CallId call)
    {
        var submit = _submission!;
        var options = submit.Options! with { Call = call };
        var id = WorkflowId.FromKey(submit.Namespace, submit.Key, submit.Definition.Span, submit.Input.Span);
        Command = _submission = submit with { Options = options, Id = options.AdjustId(id) };
        ReissuedCall = call;
        return DeliveryAction.Reissue;
    }

    private GetCommand Inspect(WorkflowId id) => new(Namespace, id, TimeSpan.Zero) { Page = (0, 1) };

    // A chain can continue as another method, so the name of its first run counts too. That run also links to the newest.
    private DeliveryAction OnInspected(WorkflowView view)
    {
        var chain = view.Brief?.Chain;
        var hasName = _submission is null || view.Name == _name || _message.Aliases.Contains(view.Name);
        if (chain is { Number: > 1 } && chain.First != view.Id && (!hasName || chain.Next is not null))
            return Continue(Inspect(chain.First));
        if (hasName) return OnRecipientFound(_signal is null ? view.Id : chain?.Newest ?? view.Id);
        return Fail(
            "KEY_TAKEN",
            $"The key '{_message.Key}' belongs to workflow {view.Id}, which is '{view.Name}' and not '{_name}'. "
            + "Keys are shared in a namespace: give each kind of work its own prefix.");
    }

    private DeliveryAction OnRecipientFound(WorkflowId run)
    {
        if (_signal is not null) return SendTo(run, DeliveryAction.Address);
        Run = run;
        return Succeed();
    }

    private DeliveryAction OnSignalReply(Reply reply)
    {
        var mayHaveArrived = _mayHaveArrived;
        _mayHaveArrived = true;
        switch (reply)
        {
            case Submitted when !IsRequest: return Succeed();
            case Submitted { Reply: null }: return DeliveryAction.AwaitReply;
            case Submitted answered:
                Outcome = answered.Reply;
                return DeliveryAction.Finish;
            case Refused { Successor: { } next }: return SendTo(next, DeliveryAction.Follow);

            // The run never started, because another run has its key.
            case Refused { Holder: { } holder } when _message.Recipient is null: return SendTo(holder, DeliveryAction.Follow);
            case Refused { Reason: RefusalReason.NotFound } deleted when mayHaveArrived:
                return Fail(OutcomeUnknown, $"The recipient may have received the message. {deleted.Message}");

            // A run that waits for room in its own backlog would wait forever.
            case Refused { Code: "QUEUE_FULL" } full when Run == _signal!.Sender && !mayHaveArrived: return Fail(full.Code, full.Message);
            default: return OnRejected(reply);
        }
    }

    private DeliveryAction OnRejected(Reply reply) =>
        reply is Refused rejection && (rejection.Reason == RefusalReason.NotFound || FinalCodes.Contains(rejection.Code))
            ? Fail(rejection.Code, rejection.Message)
            : DeliveryAction.Retry;

    private DeliveryAction Continue(BucketCommand next)
    {
        Command = next;
        return DeliveryAction.Continue;
    }

    private DeliveryAction SendTo(WorkflowId run, DeliveryAction action)
    {
        (Run, Command) = (run, _signal! with { Id = run });
        return action;
    }

    private DeliveryAction Succeed()
    {
        Outcome = new RequestReply(Encoding.UTF8.GetBytes($"\"{Run}\""), "", "");
        return DeliveryAction.Finish;
    }

    private DeliveryAction Fail(string code, string message)
    {
        Outcome = new RequestReply(default, code, message);
        return DeliveryAction.Finish;
    }
}
