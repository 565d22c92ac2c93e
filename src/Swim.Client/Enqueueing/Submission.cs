using System.Diagnostics.CodeAnalysis;
using System.Text;
using Grpc.Core;
using Swim.Client.Enqueueing;
using Swim.Client.Jobs;
using Swim.Client.Keys;
using Swim.Client.Syntax;
using Swim.V1;

namespace Swim.Client;

/// <summary>
/// Wraps the request that submits a job, flow or document, together with information that only the client needs. Every way of enqueueing
/// creates one, and calls <c>Finalized</c> before it sends the request.
/// </summary>
/// <param name="Message">The request, which is an <see cref="EnqueueJobRequest"/> for a job that is sent directly to a node.</param>
internal sealed record Submission(ISubmitRequest Message)
{
    private const int KeyBytesMax = 255;

    /// <summary>Gets the request of a submission that is known to be a document. To convert a job, call <see cref="AsDocument"/>.</summary>
    public SubmitWorkflowRequest Request
    {
        get => (SubmitWorkflowRequest)Message;
        init => Message = value;
    }

    /// <summary>Gets whether the request is an <see cref="EnqueueJobRequest"/>.</summary>
    public bool IsJob => Message is EnqueueJobRequest;

    /// <summary>Gets a job's concurrency key as the caller has specified it, or null.</summary>
    public string? ConcurrencyKey { get; init; }

    /// <summary>Gets the workflow's name, or null for a YAML or JSON document, which the client doesn't parse.</summary>
    public string? Name { get; init; }

    /// <summary>Gets the handler's other names. A stored run with one of these names counts as the same kind of work.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>
    /// Gets whether the idempotency key is a business key: a job key with the default rule. Such a key identifies one run with this name,
    /// even if the document or the input has changed since.
    /// </summary>
    public bool HasBusinessKey { get; init; }

    /// <summary>
    /// Gets the headers from the call's options. <c>EnqueueHooks</c> adds them to the request, together with the application's headers.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>Gets the trace context in which the submission was created, if it is sent later, as from the outbox.</summary>
    public TraceHeaders Trace { get; init; }

    /// <summary>
    /// Gets whether the client generated the idempotency key. If so, the workflow is new even if a retry finds it already stored.
    /// </summary>
    public bool HasGeneratedKey { get; private init; }

    /// <summary>Gets whether the client itself, rather than its caller, has asked the node to suggest the next key.</summary>
    public bool AsksForKey { get; private init; }

    /// <summary>Gets whether the outbox generated the idempotency key when it wrote the row.</summary>
    public bool HasOutboxKey { get; init; }

    /// <summary>Gets whether the request was created for this submission, so that it can be modified without being cloned.</summary>
    public bool OwnsRequest { get; init; }

    /// <summary>
    /// Gets whether the client must look up the run that already has the business key. For a job, the node does that.
    /// </summary>
    public bool LooksUpHolder => HasBusinessKey && !IsJob;

    // A finalized submission isn't cloned again, so a call ID that a node has offered stays in its request for all later tries.
    private bool IsFinalized { get; init; }

    /// <summary>
    /// Returns a submission with a private request that has an idempotency key and, if it needs one, a call ID. Every retry must send the
    /// same request, even if the caller modifies the original in the meantime.
    /// </summary>
    public Submission Finalized(ClientEnvironment environment, SuggestedKeys? suggestions = null)
    {
        ArgumentNullException.ThrowIfNull(Message, "request");
        if (IsFinalized) return this;
        ValidateKeys();
        var request = OwnsRequest ? Message : Request.Clone();
        if (Name is null) environment.Hooks.ApplyToDocument(request);
        var needsKey = request.IdempotencyKey.Length == 0;
        if (needsKey && request.HasKeyRule)
            throw new ArgumentException("IfKeyExists needs an IdempotencyKey. Set the key that it is about.");

        // A node skips the quorum check for a key that looks generated, unless it is told that a user chose the key.
        if (request is EnqueueJobRequest job) job.KeyIsGenerated = needsKey;
        else if (request is SubmitWorkflowRequest { HasKeyRule: false } document && !needsKey && !HasOutboxKey)
            document.KeyIsCustom |= GeneratedKeyFormat.Matches(request.IdempotencyKey);
        if (needsKey) request.IdempotencyKey = suggestions?.TryTake(request.Namespace) ?? environment.NewKeyIn(request.Namespace);
        var asksForKey = needsKey && suggestions is not null && !request.SuggestKey;
        request.SuggestKey |= asksForKey;

        // With the default rule, the call ID keeps a retry from storing a second job if the first has been cancelled in the meantime.
        if (request.CallId.Length == 0 && (request.HasKeyRule || !(needsKey || HasOutboxKey || HasGeneratedKey)))
        {
            request.CallId = CallIds.Generate(environment);
            request.CallIsNew = true;
        }

        return this with { Message = request, HasGeneratedKey = HasGeneratedKey || needsKey, AsksForKey = asksForKey, IsFinalized = true };
    }

    /// <summary>Returns an equivalent submission whose request is a document, and a copy.</summary>
    public Submission AsDocument() => this with { Message = Message is EnqueueJobRequest job ? JobDocument.Write(job) : Request.Clone() };

    /// <exception cref="ArgumentException">The job key or the concurrency key can't be stored unchanged.</exception>
    public void ValidateKeys()
    {
        KeyText.Validate("job key", Name ?? "a document", Message.IdempotencyKey);
        KeyText.Validate("concurrency key", Name ?? "a document", ConcurrencyKey);
    }

    /// <summary>Creates the handle for a node's response to this submission.</summary>
    public WorkflowHandle HandleOf(SwimClient client, SubmitWorkflowResponse submitted) =>
        new(client, submitted.WorkflowId, Message.Namespace)
        {
            IsExisting = submitted.Existing && !HasGeneratedKey,
            Acked = submitted.Acked,
            IsKeyUnconfirmed = submitted.KeyUnconfirmed,
            Warnings = [.. submitted.Warnings],
        };

    /// <summary>Returns an error message if the text isn't a valid job key. Returns null if it is valid or null.</summary>
    public static string? FindKeyError(string? key, string option = "Key") => key is null
        || (Encoding.UTF8.GetByteCount(key) is > 0 and <= KeyBytesMax && !key.Any(char.IsControl))
            ? null
            : $"{option} must have 1 to {KeyBytesMax} bytes and no control characters, or be null.";

    /// <exception cref="ArgumentException">No job can have this key.</exception>
    public static void ValidateKeyToCancel(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        KeyText.Validate("job key", "a cancellation", key);
        if (FindKeyError(key) is null) return;
        throw new ArgumentException($"A key has 1 to {KeyBytesMax} bytes and no control characters. Pass the Key of the job.", nameof(key));
    }

    /// <summary>Submits the workflow. If a run with the same name already has its business key, returns that run instead.</summary>
    public Task<WorkflowHandle> StartAsync(SwimClient client, CancellationToken cancel) =>
        LooksUpHolder ? StartOrFindAsync(client, cancel) : client.StartAsync(this, cancel);

    /// <summary>
    /// Returns whether the run that has this submission's business key is the same kind of work. A deleted run, passed as null, has no name
    /// left to compare, and counts as the same.
    /// </summary>
    public bool IsSameWorkAs([NotNullWhen(false)] Workflow? run) => run is null || run.Name == Name || Aliases.Contains(run.Name);

    private async Task<WorkflowHandle> StartOrFindAsync(SwimClient client, CancellationToken cancel)
    {
        try
        {
            return await client.StartAsync(this, cancel).ConfigureAwait(false);
        }
        catch (SwimException keyTaken) when (keyTaken is { Code: "KEY_TAKEN", Holder: { } holder })
        {
            // The tombstone of a deleted run is as durable as the run was.
            var run = await GetOverviewAsync(client, holder, cancel).ConfigureAwait(false);
            if (!IsSameWorkAs(run)) throw CreateKeyTakenError(Request.IdempotencyKey, Name, run, keyTaken);
            return new WorkflowHandle(client, holder, Request.Namespace)
            {
                IsExisting = true,
                Acked = run?.Durable ?? AckLevel.K,
                IsKeyUnconfirmed = keyTaken.IsKeyUnconfirmed,
            };
        }
    }

    /// <summary>Reads a workflow in the request's namespace with only its first task. Returns null if it was deleted.</summary>
    public async Task<Workflow?> GetOverviewAsync(SwimClient client, string id, CancellationToken cancel)
    {
        var request = new GetWorkflowRequest { Namespace = Request.Namespace, WorkflowId = id, PageSize = 1 };
        try
        {
            return await client.Caller.GetPageAsync(request, TimeSpan.Zero, null, cancel).ConfigureAwait(false);
        }
        catch (SwimException deleted) when (deleted.Code == CallFailure.Collected)
        {
            return null;
        }
    }

    /// <summary>Creates the error for a job key that belongs to a different handler or flow.</summary>
    public static SwimException CreateKeyTakenError(string key, string? name, Workflow run, SwimException? inner)
    {
        var message = $"The key '{key}' belongs to workflow {run.WorkflowId}, which is '{run.Name}' and not '{name}'. "
            + "Keys are shared in a namespace: give each kind of work its own prefix.";
        return new SwimException(StatusCode.AlreadyExists, "KEY_TAKEN", message, retryable: false, inner: inner)
        {
            Holder = run.WorkflowId,
            IsKeyUnconfirmed = inner?.IsKeyUnconfirmed == true,
        };
    }
}
