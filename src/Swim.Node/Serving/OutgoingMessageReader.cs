using Google.Protobuf;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Calls;

namespace Swim.Node.Serving;

/// <summary>
/// Validates the message with which a workflow method signals, asks or starts another workflow, by the same rules as the API call of a
/// client. Failures are thrown as API errors.
/// </summary>
/// <param name="compiler">Parses and validates a document.</param>
/// <param name="admit">Returns the document unchanged, or throws if the worker isn't permitted to run it.</param>
internal sealed class OutgoingMessageReader(WorkflowCompiler compiler, Func<ParsedDocument, ParsedDocument> admit)
{
    /// <summary>Returns the message of a command whose JSON is <paramref name="value"/>. The memory for parsing must be reserved.</summary>
    public async ValueTask<OutgoingMessage> ReadAsync(V1.DecisionCommand command, UserJson value, CancellationToken cancel)
    {
        var send = command.Send ?? throw ApiErrors.Invalid("Its field 'send' is missing.");
        Validate(send, command.DeadlineUnixMs);
        var message = new OutgoingMessage(send.Signal, send.Key)
        {
            IsRequest = send.IsRequest,
            Recipient = send.WorkflowId.Length > 0 ? RequestText.IdOf(send.WorkflowId) : null,
        };
        if (send.Start.IsEmpty) return message;

        var start = Parse(send.Start);
        RequestText.Check("idempotency_key", start.IdempotencyKey);
        if (message.HasSignal && start.IdempotencyKey != send.Key)
            throw ApiErrors.Invalid("The recipient's key must be the idempotency key of the workflow to start.");
        var input = message.HasSignal ? JsonField.Read(start.InputJson, "input_json") : value;
        var compiled = await compiler.CompileForMethodAsync(start, input.ToRunInput(), admit, cancel).ConfigureAwait(false);

        // The planner derives the call ID from the journal, and the new workflow inherits the failure handler.
        (start.CallId, start.FailureHandler) = ("", "");
        var options = JobMapping.OptionsOf(start, caller: null);
        if (message.HasSignal && options is ({ IsReusable: true } or { After: not null }))
            throw ApiErrors.Invalid("The recipient of a signal can't be started with if_key_exists or after.");
        return message with
        {
            Key = start.IdempotencyKey,
            Definition = compiled.Definition,
            Input = message.HasSignal ? input.Bytes : default,
            Options = options,
            Aliases = JobMapping.AliasesOf(start.Aliases),
        };
    }

    private static void Validate(V1.WorkflowMessage send, long deadlineMs)
    {
        RequestText.Check("key", send.Key);
        var error = send switch
        {
            { Signal: "", Start.IsEmpty: true } => "It needs a signal, or a workflow to start.",
            { Signal: "" } and ({ IsRequest: true } or { WorkflowId.Length: > 0 }) => "It needs the name of a signal.",
            { Signal.Length: > 0 } when !WaitTerms.IsName(send.Signal) => $"The signal name must have {WaitTerms.NameRule}.",
            { Signal.Length: > 0 } when (send.WorkflowId.Length > 0) == (send.Key.Length > 0) =>
                "It needs either the ID or the key of its recipient.",
            _ when deadlineMs is < 0 or > DecisionCommand.DeadlineMsMax =>
                $"Its deadline {deadlineMs} must lie in the years 1970 to 9999, or be 0 for none.",
            { IsRequest: false } when deadlineMs > 0 => "Only a request can have a deadline.",
            { WorkflowId.Length: > 0, Start.IsEmpty: false } => "A recipient that is given by its ID can't be started.",
            _ => null,
        };
        if (error is not null) throw ApiErrors.Invalid(error);
    }

    private static V1.SubmitWorkflowRequest Parse(ByteString start)
    {
        EntryLimits.Check(new(start.Memory), static () => V1.SubmitWorkflowRequest.Descriptor);
        try
        {
            return V1.SubmitWorkflowRequest.Parser.ParseFrom(start);
        }
        catch (InvalidProtocolBufferException)
        {
            throw ApiErrors.Invalid("Its field 'start' must be a serialized SubmitWorkflowRequest.");
        }
    }
}
