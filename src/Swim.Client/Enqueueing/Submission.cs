using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Swim.Client.Keys;
using Swim.V1;

namespace Swim.Client;

/// <summary>A request that is ready to be sent, with what only its client needs to know.</summary>
internal sealed partial record Submission(SubmitWorkflowRequest Request)
{
    private const int KeyBytesMax = 255;

    /// <summary>The name of the workflow; null where only its document tells it.</summary>
    public string? Name { get; init; }

    /// <summary>Names that the same work had before, or will have.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>True where the key names one run of this name, whatever the document and the input are now.</summary>
    public bool HasBusinessKey { get; init; }

    /// <summary>What its client has found doubtful in it.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The headers that the options of its call have set. They reach the request together with those of the program.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The trace in which it was made, where it is sent later.</summary>
    public TraceHeaders Trace { get; init; }

    /// <summary>True where its client has drawn the key: then the workflow is new, whichever try was the first to arrive.</summary>
    public bool HasDrawnKey { get; private init; }

    /// <summary>True where the request was made for this submission, so that it needs no copy.</summary>
    public bool OwnsRequest { get; init; }

    // Its request is its own already, and keeps a call ID that a node has offered for all later tries.
    private bool IsSealed { get; init; }

    /// <summary>With a key and a request of its own: every try must say the same, whatever the caller does meanwhile.</summary>
    public Submission Sealed(Surroundings surroundings, bool isInBatch = false)
    {
        ArgumentNullException.ThrowIfNull(Request, "request");
        if (IsSealed) return this;
        var request = OwnsRequest ? Request : Request.Clone();
        if (Name is null) surroundings.Hooks.ApplyToDocument(request);
        var isDrawn = request.IdempotencyKey.Length == 0;
        if (isDrawn && OlderNodes.HasKeyRule(request))
            throw new ArgumentException("IfKeyExists needs an IdempotencyKey. Set the key that it is about.");
        if (isDrawn) request.IdempotencyKey = surroundings.NewKeyIn(request.Namespace, isInBatch && request.Job is not null);
        if (OlderNodes.HasKeyRule(request) && request.CallId.Length == 0)
        {
            request.CallId = CallIds.Draw(surroundings);
            request.CallIsNew = true;
        }

        OlderNodes.Guard(request);
        return this with { Request = request, HasDrawnKey = HasDrawnKey || isDrawn, IsSealed = true };
    }

    /// <summary>The handle for a node's answer.</summary>
    public WorkflowHandle HandleOf(SwimClient client, SubmitWorkflowResponse submitted) =>
        new(client, submitted.WorkflowId, Request.Namespace)
        {
            IsExisting = submitted.Existing && !HasDrawnKey,
            Acked = submitted.Acked,
            Warnings = submitted.Warnings.Count == 0 ? Warnings : [.. Warnings, .. submitted.Warnings],
        };

    /// <summary>Why a text cannot be a business key; null if it can, and for no key.</summary>
    public static string? FaultInKey(string? key) => key is null
        || (Encoding.UTF8.GetByteCount(key) is > 0 and <= KeyBytesMax && !key.Any(char.IsControl))
            ? null
            : $"Key must have 1 to {KeyBytesMax} bytes and no control characters, or be null.";

    /// <exception cref="ArgumentException">No job can have this key.</exception>
    public static void CheckKeyOfCancel(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (FaultInKey(key) is null) return;
        throw new ArgumentException($"A key has 1 to {KeyBytesMax} bytes and no control characters. Pass the Key of the job.", nameof(key));
    }

    /// <summary>Stores the workflow, or gives the run that has its business key.</summary>
    public Task<WorkflowHandle> StartAsync(SwimClient client, CancellationToken cancel) =>
        HasBusinessKey ? StartOrFindAsync(client, cancel) : client.StartAsync(this, cancel);

    private async Task<WorkflowHandle> StartOrFindAsync(SwimClient client, CancellationToken cancel)
    {
        try
        {
            return await client.StartAsync(this, cancel).ConfigureAwait(false);
        }
        catch (SwimException taken) when (taken.Code == "KEY_TAKEN" && HolderOf(taken) is { } holder)
        {
            // A run that is deleted has no name any more. Its tombstone is as durable as it was.
            var run = await HeadOfAsync(client, holder, cancel).ConfigureAwait(false);
            if (run is not null && run.Name != Name && !Aliases.Contains(run.Name))
                throw TakenByOther(Request.IdempotencyKey, Name, run, taken);
            return new WorkflowHandle(client, holder, Request.Namespace) { IsExisting = true, Acked = run?.Durable ?? AckLevel.K };
        }
    }

    // Nodes before 0.4 name it only in the text.
    private static string? HolderOf(SwimException taken) =>
        taken.Holder ?? (WorkflowId().Match(taken.Message) is { Success: true } id ? id.Value : null);

    [GeneratedRegex("[0-9a-f]{32}")]
    private static partial Regex WorkflowId();

    /// <summary>Reads a workflow in the request's namespace with only its first task. Returns null if it was deleted.</summary>
    public async Task<Workflow?> HeadOfAsync(SwimClient client, string id, CancellationToken cancel)
    {
        var request = new GetWorkflowRequest { Namespace = Request.Namespace, WorkflowId = id, PageSize = 1 };
        try
        {
            return await client.Caller.PageAsync(request, TimeSpan.Zero, null, cancel).ConfigureAwait(false);
        }
        catch (SwimException gone) when (gone.Code == CallFailure.Collected)
        {
            return null;
        }
    }

    /// <summary>Returns the error for a key that another kind of work has.</summary>
    public static SwimException TakenByOther(string key, string? name, Workflow run, SwimException? inner)
    {
        var message = $"The key '{key}' belongs to workflow {run.WorkflowId}, which is '{run.Name}' and not '{name}'. "
            + "Keys are shared in a namespace: give each kind of work its own prefix.";
        return new SwimException(StatusCode.AlreadyExists, "KEY_TAKEN", message, retryable: false, inner: inner)
        {
            Holder = run.WorkflowId,
        };
    }
}
