using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>
/// The source text of a workflow, as a client or a handler has provided it: its document, any included documents, and its input.
/// </summary>
internal sealed record WorkflowSource(string Document, string Format, IReadOnlyDictionary<string, string>? Included, string InputJson)
{
    /// <inheritdoc cref="ReaderOptions.IsStep"/>
    public bool IsStep { get; init; }

    /// <inheritdoc cref="SubmitWorkflowRequest.FromOutbox"/>
    public bool IsFromOutbox { get; init; }

    /// <summary>True if the node wrote the document for a job. Errors then omit positions, because the caller never saw it.</summary>
    public bool IsJob { get; init; }

    /// <summary>The number of characters in all the documents, and in the paths of the included documents.</summary>
    public int Length { get; } =
        Document.Length + (Included is { Count: > 0 } ? Included.Sum(static pair => pair.Key.Length + pair.Value.Length) : 0);
}

/// <summary>A validated workflow, with its canonical definition and its input as they are stored.</summary>
internal sealed record CompiledWorkflow(ParsedDocument Parsed, byte[] Definition, byte[] Input)
{
    /// <summary>The input in the form that is hashed. It is empty unless validating the input has produced it.</summary>
    public ReadOnlyMemory<byte> HashedInput { private get; init; }

    /// <inheritdoc cref="SubmissionOptions.IsConsistencyUnknown"/>
    public bool IsConsistencyUnknown { private get; init; }

    /// <summary>Returns the options to store with the workflow, given those of its request.</summary>
    public SubmissionOptions? Complete(SubmissionOptions? options) =>
        IsConsistencyUnknown ? (options ?? new SubmissionOptions()) with { IsConsistencyUnknown = true } : options;

    /// <summary>Returns the ID that the workflow has with this placement hash.</summary>
    public WorkflowId IdAt(ulong place) =>
        HashedInput.IsEmpty ? WorkflowId.FromRandom(place, Definition, Input) : WorkflowId.FromHashed(place, Definition, HashedInput.Span);
}

/// <summary>
/// Parses and validates workflow documents for this cluster, and converts them to the canonical form that is stored. It caches the results,
/// and stays within the node's memory quota for parsing. Failures are thrown as API errors.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="worker">The worker whose returned workflows and steps are compiled, if it has a token.</param>
internal sealed class WorkflowCompiler(IApiNode node, ApiCall? worker = null)
{
    private const int ProblemsMax = 100;
    private const string InputField = "input_json";

    // Text up to this length is parsed without reserving memory. The number of threads already limits how many such parses run at once.
    private const int SmallLength = 4_096;

    private readonly PoolCheck _pools = new(node, HandlerScope.All);

    private PoolCheck WorkerPools => field ??= worker is null ? _pools : new(node, new HandlerScope(worker.Grants));

    /// <summary>
    /// Returns the same bytes and errors as <see cref="CompileAsync(SubmitWorkflowRequest, ServerCallContext, bool)"/>, but parses only
    /// once for all submissions that differ only in their labels and concurrency key. The parsed definition in the result may have
    /// placeholders for those.
    /// </summary>
    public async ValueTask<CompiledWorkflow> CompileSharedAsync(SubmitWorkflowRequest request, ServerCallContext context) =>
        await TryShareAsync(request, context).ConfigureAwait(false) ?? await CompileAsync(request, context).ConfigureAwait(false);

    /// <summary>Compiles a submission with its labels and consistency, and checks that the caller may use its tools.</summary>
    public async ValueTask<CompiledWorkflow> CompileAsync(SubmitWorkflowRequest request, ServerCallContext context, bool isJob = false)
    {
        var consistency = ReadConsistency(request.Consistency);
        var source = new WorkflowSource(request.Document, request.Format, request.Documents, request.InputJson)
        {
            IsFromOutbox = request.FromOutbox,
            IsJob = isJob,
        };
        var compiled = await CompileAsync(source, Authorize, PoolsFor(context), context.CancellationToken).ConfigureAwait(false);
        return WithinLimit(compiled);

        ParsedDocument Authorize(ParsedDocument parsed)
        {
            RequireGrants(parsed, context);
            return WithOverrides(parsed, request, consistency);
        }
    }

    /// <summary>
    /// Compiles a submission that a workflow method makes, with the given input. The caller must have reserved the memory for parsing, and
    /// <paramref name="authorize"/> throws if the document isn't permitted.
    /// </summary>
    public async ValueTask<CompiledWorkflow> CompileForMethodAsync(
        SubmitWorkflowRequest request, RunInput input, Func<ParsedDocument, ParsedDocument> authorize, CancellationToken cancel)
    {
        var source = new WorkflowSource(request.Document, request.Format, request.Documents, InputJson: "");
        var parsed = authorize(await FindOrReadAsync(source, input, cancel).ConfigureAwait(false));
        parsed = WithOverrides(parsed, request, ReadConsistency(request.Consistency));
        var json = input.IsGiven ? CanonicalJson.Write(input.Value, keepsSpelling: true) : [];
        return WithinLimit(new CompiledWorkflow(parsed, parsed.Canonical, json));
    }

    /// <summary>
    /// Compiles a workflow. The callback can reject or change the parsed document. It runs on every call, even for a cached document,
    /// because the cache is shared by all callers. The caller must check the size of the result.
    /// </summary>
    public ValueTask<CompiledWorkflow> CompileAsync(
        WorkflowSource source, Func<ParsedDocument, ParsedDocument> authorize, CancellationToken cancel) =>
        CompileAsync(source, authorize, WorkerPools, cancel);

    /// <summary>
    /// Parses the template of a job, and returns whether the result may be cached for all callers. The caller must have reserved the memory
    /// for parsing.
    /// </summary>
    public async Task<(ParsedDocument Parsed, bool IsValidForEveryone)> ReadJobAsync(SubmitWorkflowRequest job, ServerCallContext context)
    {
        var source = new WorkflowSource(job.Document, job.Format, Included: null, InputJson: "") { IsJob = true };
        var pools = PoolsFor(context);
        var parsed = await ReadAsync(source, InputOf(job.InputJson).ToRunInput(), pools, context.CancellationToken).ConfigureAwait(false);
        RejectMistakes(source, parsed);
        return (parsed, pools.IsValidForEveryone(parsed.Definition));
    }

    /// <summary>Returns the checks against the handlers that the caller may know about.</summary>
    public PoolCheck PoolsFor(ServerCallContext context) =>
        HandlerScope.Of(context) is { IsLimited: true } scope ? new(node, scope) : _pools;

    /// <summary>Parses a document, unless it is cached. The caller must have reserved the memory for parsing.</summary>
    public ValueTask<ParsedDocument> FindOrReadAsync(WorkflowSource source, RunInput input, CancellationToken cancel) =>
        FindOrReadAsync(source, input, WorkerPools, cancel);

    /// <summary>
    /// Waits until the memory for parsing these strings is reserved. Returns null if they are too small to need a reservation.
    /// </summary>
    public async ValueTask<IDisposable?> ReserveIfLargeAsync(string[] texts, CancellationToken cancel) =>
        texts.Sum(static text => text.Length) <= SmallLength ? null : await ReserveAsync(texts, cancel).ConfigureAwait(false);

    /// <summary>Returns either the definition or all errors. The input isn't known yet, so references to it aren't checked.</summary>
    public async Task<(WorkflowDefinition? Definition, IReadOnlyList<DocumentError> Problems)> ValidateAsync(
        ValidateWorkflowRequest request, ServerCallContext context)
    {
        var (pools, cancel) = (PoolsFor(context), context.CancellationToken);
        using var reservation = await ReserveAsync([request.Document, .. request.Documents.Values], cancel).ConfigureAwait(false);
        var options = new ReaderOptions { ErrorsMax = ProblemsMax };
        var reading = await pools.ReadAsync(request.Document, request.Format, request.Documents, options, cancel).ConfigureAwait(false);
        if (!reading.TryGet(out var parsed)) return (null, reading.Errors);
        if (WorkflowMistakes.Of(parsed).ToList() is [_, ..] mistakes) return (null, mistakes);
        return CanonicalWorkflow.CheckSize(CanonicalWorkflow.Write(parsed), []) is { } tooLarge ? (null, [tooLarge]) : (parsed, []);
    }

    /// <inheritdoc cref="PoolCheck.Warnings"/>
    public IEnumerable<string> Warnings(WorkflowDefinition definition, ServerCallContext context) =>
        PoolsFor(context).Warnings(definition);

    /// <inheritdoc cref="PoolCheck.Warnings"/>
    public IEnumerable<string> Warnings(ParsedDocument parsed, ReadOnlyMemory<byte> input, ServerCallContext context)
    {
        // The cached warnings are shared by all callers, and can name any handler.
        var pools = PoolsFor(context);
        var canUseCached = (input.IsEmpty || !parsed.Waits.Validate(input).Any()) && (pools == _pools || WarningsOf(parsed).Length == 0);
        return canUseCached ? WarningsOf(parsed) : pools.Warnings(parsed.Definition, input);
    }

    /// <summary>
    /// Returns the canonical form of a template with a submission's labels and concurrency key, or null if it has no unambiguous position
    /// for them.
    /// </summary>
    public static byte[]? Fill(ParsedDocument template, IReadOnlyDictionary<string, string> submitted, string? key)
    {
        if (submitted.Count == 0) return key is null ? template.Canonical : template.Template.Fill([], key);
        return template.Labelled.Template.Fill(LabelsOf(template.Definition, submitted), key);
    }

    /// <summary>Throws unless the caller may use the document's tools.</summary>
    public void RequireGrants(ParsedDocument parsed, ServerCallContext context)
    {
        if (ApiCall.Of(context) is not { } call) return;
        call.RequireTools(parsed.RequiredGrants);
        // Such a node lets every HTTP task reach the allowed private addresses, and a task's URL isn't known until it runs.
        if (node.Options is { KnowsAllSubmitters: false, HttpAllow.Count: > 0 } && GuardedTools.HasHttp(parsed.Definition))
            call.RequireTools([Grants.PrivateHttp]);
    }

    private static UserJson InputOf(string json) => JsonField.Read(json, InputField);

    private static CompiledWorkflow WithinLimit(CompiledWorkflow compiled) =>
        CanonicalWorkflow.CheckSize(compiled.Definition, compiled.Input) is { } tooLarge
            ? throw ApiErrors.Of(StatusCode.ResourceExhausted, tooLarge.Code, tooLarge.ToString())
            : compiled;

    private async ValueTask<CompiledWorkflow> CompileAsync(
        WorkflowSource source, Func<ParsedDocument, ParsedDocument> authorize, PoolCheck pools, CancellationToken cancel)
    {
        using var reservation = await ReserveIfLargeAsync(source, cancel).ConfigureAwait(false);
        var input = InputOf(source.InputJson);
        var parsed = authorize(await FindOrReadAsync(source, input, pools, cancel).ConfigureAwait(false));
        return new CompiledWorkflow(parsed, parsed.Canonical, input.Bytes);
    }

    private async ValueTask<ParsedDocument> FindOrReadAsync(
        WorkflowSource source, UserJson input, PoolCheck pools, CancellationToken cancel)
    {
        var parsed = node.Documents.Find(source, input, node.ClusterSnapshot)
            ?? await ReadAsync(source, input.ToRunInput(), pools, cancel).ConfigureAwait(false);
        RejectMistakes(source, parsed);
        return parsed;
    }

    private async ValueTask<ParsedDocument> FindOrReadAsync(
        WorkflowSource source, RunInput input, PoolCheck pools, CancellationToken cancel)
    {
        var parsed = node.Documents.Find(source, input, node.ClusterSnapshot)
            ?? await ReadAsync(source, input, pools, cancel).ConfigureAwait(false);
        RejectMistakes(source, parsed);
        return parsed;
    }

    // The cache is shared by all kinds of source, so this check comes after it.
    private static void RejectMistakes(WorkflowSource source, ParsedDocument parsed)
    {
        if (!source.IsFromOutbox && (source.IsStep ? parsed.StepMistakes : parsed.Mistakes) is [_, ..] mistakes) throw ToApiError(mistakes);
    }

    // Parses the document as a template, or takes that from the cache, and fills in the labels and the concurrency key. Returns null if the
    // submission must be compiled from its original text instead.
    private async ValueTask<CompiledWorkflow?> TryShareAsync(SubmitWorkflowRequest request, ServerCallContext context)
    {
        var original = new WorkflowSource(request.Document, request.Format, request.Documents, request.InputJson);
        if (request.Consistency.Length > 0 || original.Length > ParsedDocumentCache.LengthMax) return null;
        using var reservation = await ReserveIfLargeAsync(original, context.CancellationToken).ConfigureAwait(false);
        var input = InputOf(request.InputJson);
        var (template, key) = ConcurrencyKeyExtractor.Split(request.Document, request.Format);
        var source = new WorkflowSource(template, request.Format, request.Documents, InputJson: "") { IsFromOutbox = request.FromOutbox };
        ParsedDocument parsed;
        try
        {
            parsed = await FindOrReadAsync(source, input, PoolsFor(context), context.CancellationToken).ConfigureAwait(false);
        }
        catch (RpcException) when (key is not null)
        {
            // The column numbers in an error must refer to the original text.
            return null;
        }

        RequireGrants(parsed, context);
        var canonical = Fill(parsed, request.Labels, key);
        return canonical is null ? null : WithinLimit(new(request.Labels.Count > 0 ? parsed.Labelled : parsed, canonical, input.Bytes));
    }

    private async ValueTask<IDisposable?> ReserveIfLargeAsync(WorkflowSource source, CancellationToken cancel) =>
        source.Length + source.InputJson.Length <= SmallLength
            ? null
            : await ReserveAsync([source.Document, source.InputJson, .. source.Included?.Values ?? []], cancel).ConfigureAwait(false);

    private async Task<ParsedDocument> ReadAsync(WorkflowSource source, RunInput input, PoolCheck pools, CancellationToken cancel)
    {
        var snapshot = node.ClusterSnapshot;
        var options = new ReaderOptions { Input = input with { Questions = new InputQuestions() }, IsStep = source.IsStep };
        var reading = await pools.ReadAsync(source.Document, source.Format, source.Included, options, cancel).ConfigureAwait(false);
        if (!reading.TryGet(out var definition))
            throw ToApiError(source.IsJob ? [.. reading.Errors.Select(static error => error with { Line = 0 })] : reading.Errors);
        var parsed = new ParsedDocument(definition) { Questions = options.Input.Questions };
        // Don't cache a document that is valid only as a step, because a submission with the same text would then be accepted.
        var isOnlyForSteps = source.IsStep
            && definition.AllTasks.Any(static task => task is { RunsWorkflow: true, Compensation: not null });
        if (!isOnlyForSteps && pools.IsValidForEveryone(definition)) node.Documents.Add(source, options.Input, snapshot, parsed);
        return parsed;
    }

    private ParsedDocument WithOverrides(ParsedDocument parsed, SubmitWorkflowRequest request, WorkflowConsistency? consistency)
    {
        if (request.Labels.Count == 0 && consistency is null) return parsed;
        var labelled = request.Labels.Count > 0 ? WithLabels(parsed.Definition, request.Labels) : parsed.Definition;
        var changed = labelled with { Consistency = consistency ?? labelled.Consistency };
        return new ParsedDocument(changed) { Warnings = WarningsOf(parsed) };
    }

    private string[] WarningsOf(ParsedDocument parsed) => parsed.Warnings ??= [.. _pools.Warnings(parsed.Definition)];

    private ValueTask<IDisposable> ReserveAsync(IReadOnlyCollection<string> texts, CancellationToken cancel) =>
        ReserveAsync(node.DocumentMemory.BytesFor(texts), cancel);

    private ValueTask<IDisposable> ReserveAsync(long bytes, CancellationToken cancel) =>
        node.DocumentMemory.FindTooLargeReason(bytes) is { } reason
        ? throw ApiErrors.Of(StatusCode.ResourceExhausted, Core.State.MemoryShares.NotEnough, reason)
        : node.DocumentMemory.ReserveAsync(bytes, cancel);

    private static RpcException ToApiError(IReadOnlyList<DocumentError> errors)
    {
        var status = errors[0].Code switch
        {
            DocumentErrorCode.Unimplemented => StatusCode.Unimplemented,
            DocumentErrorCode.ResourceExhausted => StatusCode.ResourceExhausted,
            DocumentErrorCode.PermissionDenied => StatusCode.PermissionDenied,
            _ => StatusCode.InvalidArgument,
        };
        return ApiErrors.Of(status, errors[0].Code, string.Join('\n', errors));
    }

    private static WorkflowDefinition WithLabels(WorkflowDefinition definition, IReadOnlyDictionary<string, string> submitted) =>
        RunLabels.Put(definition, LabelsOf(definition, submitted).ToDictionary());

    private static KeyValuePair<string, string>[] LabelsOf(WorkflowDefinition definition, IReadOnlyDictionary<string, string> submitted)
    {
        var merged = definition.Labels.Count == 0
            ? submitted
            : submitted.UnionBy(RunLabels.ToMap(definition.Labels), static label => label.Key);
        var labels = merged.ToArray();
        return RunLabels.Validate(labels) is { } error ? throw ApiErrors.Invalid(error) : labels;
    }

    // Returns null if the document's own setting applies.
    private static WorkflowConsistency? ReadConsistency(string consistency) => consistency switch
    {
        "" => null,
        "any" => WorkflowConsistency.Any,
        "majority" => WorkflowConsistency.Majority,
        "quorum" => throw ApiErrors.Of(StatusCode.Unimplemented, "UNIMPLEMENTED",
            "consistency 'quorum' is not supported by this version: use any or majority."),
        _ => throw ApiErrors.Invalid($"'{consistency}' is not a consistency: use any or majority."),
    };
}
