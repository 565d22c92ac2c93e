using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Reading;
using Swim.Core.Workflows.Sharing;
using Swim.Node.Calls;
using Swim.Node.Hosting;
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

    /// <summary>The number of characters in all the documents, and in the paths of the included documents.</summary>
    public int Length { get; } =
        Document.Length + (Included is { Count: > 0 } ? Included.Sum(static one => one.Key.Length + one.Value.Length) : 0);
}

/// <summary>A validated workflow, with its definition and input in the canonical form that is stored.</summary>
internal sealed record CompiledWorkflow(ReadDocument Read, byte[] Definition, byte[] Input);

/// <summary>
/// Parses and validates workflow documents for this cluster, and converts them to the canonical form that is stored. It caches the results,
/// and stays within the node's memory quota for parsing. Failures are thrown as API errors.
/// </summary>
internal sealed class WorkflowCompiler(IApiNode node)
{
    private const int ProblemsMax = 100;
    private const string InputField = "input_json";

    // Text up to this length is parsed without reserving memory. The number of threads already limits how many such parses run at once.
    private const int SmallLength = 4_096;

    private readonly PoolCheck _pools = new(node);

    /// <summary>
    /// Returns the same bytes and errors as <see cref="CompileAsync(SubmitWorkflowRequest, ServerCallContext)"/>, but parses only once for
    /// all submissions that differ only in their labels and concurrency key. The parsed definition in the result may have placeholders for
    /// those.
    /// </summary>
    public async ValueTask<CompiledWorkflow> CompileSharedAsync(SubmitWorkflowRequest request, ServerCallContext context)
    {
        var shared = request.Job is { Template.Length: <= SmallLength } job
            ? TryShareJobAsync(job, request, context)
            : TryShareDocumentAsync(request.ToWire(), context);
        return await shared.ConfigureAwait(false) ?? await CompileAsync(request.ToWire(), context).ConfigureAwait(false);
    }

    /// <summary>Compiles a submission with its labels and consistency, and checks that the caller may use its tools.</summary>
    public async ValueTask<CompiledWorkflow> CompileAsync(SubmitWorkflowRequest request, ServerCallContext context)
    {
        var consistency = ReadConsistency(request.Consistency);
        var source = new WorkflowSource(request.Document, request.Format, request.Documents, request.InputJson);
        var compiled = await CompileAsync(source, Admit, context.CancellationToken).ConfigureAwait(false);
        return WithinLimit(compiled);

        ReadDocument Admit(ReadDocument read)
        {
            ApiCall.Of(context)?.RequireTools(read.Guarded);
            if (request.Labels.Count == 0 && consistency is null) return read;
            var labelled = request.Labels.Count > 0 ? WithLabels(read.Definition, request.Labels) : read.Definition;
            var changed = labelled with { Consistency = consistency ?? labelled.Consistency };
            return new ReadDocument(changed) { Warnings = WarningsOf(read) };
        }
    }

    /// <summary>
    /// Compiles a workflow. The callback can reject or change the parsed document. It runs on every call, even for a cached document,
    /// because the cache is shared by all callers. The caller must check the size of the result.
    /// </summary>
    public async ValueTask<CompiledWorkflow> CompileAsync(
        WorkflowSource source, Func<ReadDocument, ReadDocument> admit, CancellationToken cancel)
    {
        using var room = await EnterIfLargeAsync(source, cancel).ConfigureAwait(false);
        var input = ReadInput(source.InputJson);
        var read = admit(await FindOrReadAsync(source, input, cancel).ConfigureAwait(false));
        return new CompiledWorkflow(read, read.Canonical, input.IsGiven ? CanonicalJson.Write(input.Value) : []);
    }

    /// <summary>Parses a document, unless it is cached. The caller must have reserved the memory for parsing.</summary>
    public async ValueTask<ReadDocument> FindOrReadAsync(WorkflowSource source, RunInput input, CancellationToken cancel) =>
        node.Documents.Find(source, input, node.Sight) ?? await ReadAsync(source, input, cancel).ConfigureAwait(false);

    /// <summary>
    /// Waits until the memory for parsing these strings is reserved. Returns null if they are too small to need a reservation.
    /// </summary>
    public async ValueTask<IDisposable?> EnterIfLargeAsync(string[] texts, CancellationToken cancel) =>
        texts.Sum(static text => text.Length) <= SmallLength ? null : await EnterAsync(texts, cancel).ConfigureAwait(false);

    /// <summary>Returns either the definition or all errors. The input isn't known yet, so references to it aren't checked.</summary>
    public async Task<(WorkflowDefinition? Definition, IReadOnlyList<DocumentError> Problems)> ValidateAsync(
        ValidateWorkflowRequest request, CancellationToken cancel)
    {
        using var room = await EnterAsync([request.Document, .. request.Documents.Values], cancel).ConfigureAwait(false);
        var options = new ReaderOptions { ErrorsMax = ProblemsMax };
        var reading = await _pools.ReadAsync(request.Document, request.Format, request.Documents, options, cancel).ConfigureAwait(false);
        if (!reading.TryGet(out var read)) return (null, reading.Errors);
        return CanonicalWorkflow.CheckSize(CanonicalWorkflow.Write(read), []) is { } tooLarge ? (null, [tooLarge]) : (read, []);
    }

    /// <inheritdoc cref="PoolCheck.Warnings"/>
    public IEnumerable<string> Warnings(WorkflowDefinition definition) => _pools.Warnings(definition);

    /// <inheritdoc cref="PoolCheck.Warnings"/>
    public IEnumerable<string> Warnings(ReadDocument read, ReadOnlyMemory<byte> input) =>
        !input.IsEmpty && read.Waits.FaultsWith(input).Any() ? _pools.Warnings(read.Definition, input) : WarningsOf(read);

    public static RunInput ReadInput(string json, string field = InputField) => InputOf(Parse(json, field));

    private static RunInput InputOf(DocumentNode? parsed) => new(parsed is not null, parsed?.ToJsonNode());

    private static DocumentNode? Parse(string json, string field) =>
        json.Length == 0 ? null : RootOf(JsonDocumentReader.ReadText(json), field);

    private static DocumentNode RootOf(DocumentReading reading, string field) =>
        reading.TryGet(out var root, out var error) ? root : throw Refuse([error with { Message = $"{field}: {error.Message}" }]);

    private static CompiledWorkflow WithinLimit(CompiledWorkflow compiled) =>
        CanonicalWorkflow.CheckSize(compiled.Definition, compiled.Input) is { } tooLarge
            ? throw ApiErrors.Of(StatusCode.ResourceExhausted, tooLarge.Code, tooLarge.ToString())
            : compiled;

    private async ValueTask<CompiledWorkflow?> TryShareJobAsync(EncodedJob job, SubmitWorkflowRequest request, ServerCallContext context)
    {
        if (job.ConcurrencyKey is { } key && !VaryingParts.IsLiteral(key)) return null;
        using var room = job.Input.Length <= SmallLength
            ? null
            : await EnterAsync(ReadingRoom.BytesFor(job.Input), context.CancellationToken).ConfigureAwait(false);
        var input = RootOf(JsonDocumentReader.Read(job.Input), InputField);
        return await TryFillAsync(job.Template, job.ConcurrencyKey, input, request, context).ConfigureAwait(false);
    }

    private async ValueTask<CompiledWorkflow?> TryShareDocumentAsync(SubmitWorkflowRequest request, ServerCallContext context)
    {
        var source = new WorkflowSource(request.Document, request.Format, request.Documents, request.InputJson);
        if (request.Consistency.Length > 0 || source.Length > ReadDocuments.LengthMax) return null;
        using var room = await EnterIfLargeAsync(source, context.CancellationToken).ConfigureAwait(false);
        var input = Parse(source.InputJson, InputField);
        var (template, key) = KeylessTexts.Split(source.Document, source.Format);
        return await TryFillAsync(template, key, input, request, context).ConfigureAwait(false);
    }

    // Parses a template, or takes it from the cache, and fills in the labels and the concurrency key. Returns null if the submission must
    // be compiled from its original text instead.
    private async ValueTask<CompiledWorkflow?> TryFillAsync(
        string template, string? key, DocumentNode? input, SubmitWorkflowRequest request, ServerCallContext context)
    {
        var source = new WorkflowSource(template, request.Format, request.Documents, InputJson: "");
        var read = node.Documents.Find(source, input, node.Sight);
        try
        {
            read ??= await ReadAsync(source, InputOf(input), context.CancellationToken).ConfigureAwait(false);
        }
        catch (RpcException) when (key is not null)
        {
            // The column numbers in an error must refer to the original text.
            return null;
        }

        ApiCall.Of(context)?.RequireTools(read.Guarded);
        var labels = request.Labels.Count == 0 ? [] : LabelsOf(read.Definition, request.Labels);
        if (labels.Length > 0) read = read.Labelled;
        var canonical = key is null && labels.Length == 0 ? read.Canonical : read.Template.Fill(labels, key);
        return canonical is null ? null : WithinLimit(new(read, canonical, input is null ? [] : CanonicalJson.Write(input)));
    }

    private async ValueTask<IDisposable?> EnterIfLargeAsync(WorkflowSource source, CancellationToken cancel) =>
        source.Length + source.InputJson.Length <= SmallLength
            ? null
            : await EnterAsync([source.Document, source.InputJson, .. source.Included?.Values ?? []], cancel).ConfigureAwait(false);

    private async Task<ReadDocument> ReadAsync(WorkflowSource source, RunInput input, CancellationToken cancel)
    {
        var sight = node.Sight;
        var options = new ReaderOptions { Input = input with { Questions = new InputQuestions() }, IsStep = source.IsStep };
        var reading = await _pools.ReadAsync(source.Document, source.Format, source.Included, options, cancel).ConfigureAwait(false);
        if (!reading.TryGet(out var definition)) throw Refuse(reading.Errors);
        var read = new ReadDocument(definition) { Questions = options.Input.Questions };
        // Don't cache a document that is valid only as a step, because a submission with the same text would then be accepted.
        var isOnlyForSteps = source.IsStep && definition.AllTasks.Any(static task => task is { RunsWorkflow: true, Compensation: not null });
        if (!isOnlyForSteps && !_pools.Doubts(definition)) node.Documents.Keep(source, options.Input, sight, read);
        return read;
    }

    private string[] WarningsOf(ReadDocument read) => read.Warnings ??= [.. _pools.Warnings(read.Definition)];

    private ValueTask<IDisposable> EnterAsync(IEnumerable<string> texts, CancellationToken cancel) =>
        EnterAsync(ReadingRoom.BytesFor(texts), cancel);

    private ValueTask<IDisposable> EnterAsync(long bytes, CancellationToken cancel) => node.Reading.WhyNever(bytes) is { } why
        ? throw ApiErrors.Of(StatusCode.ResourceExhausted, Core.Cells.MemoryShares.NotEnough, why)
        : node.Reading.EnterAsync(bytes, cancel);

    private static RpcException Refuse(IReadOnlyList<DocumentError> errors)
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

    private static WorkflowDefinition WithLabels(WorkflowDefinition definition, IReadOnlyDictionary<string, string> given) =>
        RunLabels.Put(definition, LabelsOf(definition, given).ToDictionary());

    private static KeyValuePair<string, string>[] LabelsOf(WorkflowDefinition definition, IReadOnlyDictionary<string, string> given)
    {
        var all = definition.Labels.Count == 0 ? given : given.UnionBy(RunLabels.ToMap(definition.Labels), static label => label.Key);
        var labels = all.ToArray();
        return RunLabels.FaultIn(labels) is { } fault ? throw ApiErrors.Invalid(fault) : labels;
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
