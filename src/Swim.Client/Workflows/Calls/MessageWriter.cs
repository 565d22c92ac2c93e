using System.Linq.Expressions;
using System.Text;
using Google.Protobuf;
using Swim.Client.Enqueueing;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Signals;
using Swim.Client.Workflows.Replay;
using Swim.V1;

namespace Swim.Client.Workflows.Calls;

/// <summary>Identifies the workflow that a workflow method sends messages to, by its job key or its ID.</summary>
internal sealed record Recipient(string Name, bool IsKey)
{
    /// <summary>Gets the call that starts the recipient if its key is free, or null unless it is an entity.</summary>
    public LambdaExpression? Start { get; init; }

    public JobOptions? Options { get; init; }
}

/// <summary>
/// Describes a message that a workflow method sends. A replay identifies it by <paramref name="Name"/>, which includes the recipient, and
/// by <paramref name="Json"/>, which is the payload or the job's input.
/// </summary>
internal sealed record StepMessage(string Name, string Json, WorkflowMessage Message)
{
    /// <summary>Gets the names that the step had under the earlier names of its handler.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];
}

/// <summary>
/// Converts a workflow method's signals, requests and jobs for other workflows into <c>StepMessage</c>s. A mistake in the code throws
/// <c>ArgumentException</c>, which blocks the run. A value that may have come from a user throws <see cref="InvalidValueException"/>.
/// </summary>
/// <remarks>The wording of a step's name must never change, because it is stored in journals and compared in a replay.</remarks>
internal sealed class MessageWriter(WorkflowEnvironment environment, WorkflowScheduler scheduler, string @namespace, StepTable steps)
{
    private const int PayloadBytesMax = 32 << 10;
    private const int NameLengthMax = 64;

    // A node's limit, which applies to the key as it is written in the document.
    private const int ConcurrencyKeyLengthMax = 256;
    private const string KeyRuleText = "must have 1 to 255 bytes, and no control characters or halves of surrogate pairs.";

    public StepMessage Signal(Recipient recipient, string signal, object? payload, Type type, bool isRequest)
    {
        var message = new WorkflowMessage { Signal = signal, IsRequest = isRequest };
        if (recipient.IsKey) message.Key = recipient.Name;
        else message.WorkflowId = recipient.Name;
        if (recipient.IsKey && !IsKey(recipient.Name)) throw new InvalidValueException(signal, $"The recipient's key {KeyRuleText}");
        if (!recipient.IsKey && !JobRelations.IsId(recipient.Name))
        {
            throw new InvalidValueException(
                signal, "The recipient's ID must have 32 hexadecimal digits. For a job key, use WorkflowWithKey or Entity.");
        }

        if (recipient.Start is { } start) message.Start = StartOfEntity(recipient, start).ToByteString();
        steps.Marks.Add(type);
        var json = steps.Json.Write(payload, type);

        // The payload can't be completed here, because it must equal that of a recorded step.
        if (!steps.Draft.IsReplay && signal.Contains("approv", StringComparison.OrdinalIgnoreCase)
            && SignalPayload.WithOmittedAnswer(json, payload, steps.Json.Options) != json)
        {
            throw new ArgumentException("The payload's JSON omits members with default values, so it would approve whatever they say. "
                + "Mark them with [JsonIgnore(Condition = JsonIgnoreCondition.Never)].");
        }

        if (Encoding.UTF8.GetByteCount(json) > PayloadBytesMax)
        {
            throw new InvalidValueException(
                signal, $"The payload has more than {PayloadBytesMax >> 10} KiB of JSON. Store it, and send its ID.");
        }

        return new StepMessage($"{(isRequest ? "request" : "signal")} {signal} to {recipient.Name}", json, message);
    }

    public StepMessage Enqueue(LambdaExpression call, JobOptions options)
    {
        var (request, method) = Submit(call, options);
        if (JobOptionRules.FindTimeError(options, steps.Draft.Time) is { } error && !WasEnqueuedFor(options.At.GetValueOrDefault()))
            throw new InvalidValueException(method.Name, error);
        var json = request.InputJson;
        request.InputJson = "";
        return new StepMessage(NameOf(method.Name), json, new WorkflowMessage { Start = request.ToByteString() })
        {
            Aliases = [.. method.Aliases.Select(NameOf)],
        };

        string NameOf(string tool) => options.Key is { } key ? $"enqueue {tool} as {key}" : $"enqueue {tool}";
    }

    private static bool IsKey(string key) => Submission.FindKeyError(key) is null && Utf16.IsWellFormed(key);

    private static string? FindValueError(JobOptions options) => options switch
    {
        { Key: { } key } when !IsKey(key) => $"The job key {KeyRuleText}",
        { After: { } id } when !JobRelations.IsId(id) => "After must be the ID of a job, which has 32 hexadecimal digits.",
        { ConcurrencyKey: { } key } when DocumentSyntax.AsLiteral(key).Length > ConcurrencyKeyLengthMax =>
            $"ConcurrencyKey can have up to {ConcurrencyKeyLengthMax} characters. Shorten it.",
        _ => JobOptionRules.CSharp.FindError(new JobOptions { Delay = options.Delay, ConcurrencyKey = options.ConcurrencyKey })
            ?? Syntax.LabelRules.FindError(options.Labels?.ToArray(), static name => RunLimits.Truncate(name, NameLengthMax)),
    };

    private static void CopyHeaders(Submission job, SubmitWorkflowRequest request, string name)
    {
        try
        {
            if (job.Headers is { } headers) HeaderRules.ValidateAndCopy(request.Headers, headers!, name);
        }
        catch (ArgumentException invalid)
        {
            throw new InvalidValueException(name, RunLimits.Truncate(invalid.Message, RunLimits.MessageLengthMax));
        }
    }

    // Releases before 0.8 accepted any due time, and their decisions must still replay.
    private bool WasEnqueuedFor(DateTimeOffset time) => steps.Draft.Stored.Any(command =>
        command.Kind == DecisionCommand.Types.Kind.Send && command.Json.Contains(JobDocument.TextOf(time), StringComparison.Ordinal));

    private Submission Encode(JobCall call, HandlerBinding handler, JobOptions options)
    {
        var name = handler.Task.Name;
        if (FindValueError(options) is { } error) throw new InvalidValueException(name, error);
        try
        {
            return JobEncoder.Write(call, handler, options, steps.Json);
        }
        catch (ArgumentException invalid) when (invalid.Message.StartsWith(JobArguments.DescribeTooLarge(name), StringComparison.Ordinal))
        {
            throw new InvalidValueException(name, JobArguments.DescribeTooLarge(name));
        }
    }

    private SubmitWorkflowRequest StartOfEntity(Recipient entity, LambdaExpression start)
    {
        if (entity.Options is not (null or { Key: null, IfKeyExists: KeyRule.Once, After: null }))
            throw new ArgumentException("An entity can't have Key, IfKeyExists or After. Use EnqueueAsync for those.");
        var (request, method) = Submit(start, (entity.Options ?? JobOptions.Default) with { Key = entity.Name });
        return method.IsWorkflow
            ? request
            : throw new ArgumentException($"{method.Name} is a handler. An entity needs a method that is marked with [SwimWorkflow].");
    }

    private (SubmitWorkflowRequest Request, SwimTaskAttribute Method) Submit(LambdaExpression lambda, JobOptions options)
    {
        if (options.Namespace.Length > 0 && options.Namespace != @namespace)
            throw new ArgumentException($"A workflow method can reach only its own namespace, '{@namespace}'. Remove Namespace.");
        var call = JobCall.Read(lambda);
        var handler = environment.Find(call.Target, scheduler);
        var job = Encode(call, handler, options);
        var request = job.Request;
        steps.Marks.Add(handler.Marks);
        CopyHeaders(job, request, handler.Task.Name);
        request.KeyIsCustom = options is { Key: { } key, IfKeyExists: KeyRule.Once } && Syntax.GeneratedKeyFormat.Matches(key);
        if (request.Aliases.Count == 0) request.Aliases.Add(handler.Task.Aliases);
        return (request, handler.Task);
    }
}
