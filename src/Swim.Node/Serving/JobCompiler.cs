using System.Text;
using Grpc.Core;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Node.Calls;
using Swim.V1;

namespace Swim.Node.Serving;

/// <summary>
/// Converts an <c>EnqueueJob</c> request into the definition and the input that are stored. It compiles one template for each handler and
/// shape, and puts each job's own settings, labels and concurrency key into a copy. The result is exactly that of compiling the job's
/// <see cref="JobDocument"/>. A job gets majority consistency if the handler's workers need it, whatever its caller knows.
/// </summary>
internal sealed class JobCompiler(IApiNode node, WorkflowCompiler compiler)
{
    // The limit for the names of a job's arguments together. A job with more isn't cached, because its names are probably data.
    private const int NameBytesMax = 4_096;

    private const string Majority = "majority";

    /// <summary>Compiles a request that <see cref="JobRequestReader.Validate"/> has accepted. Failures are thrown as API errors.</summary>
    public async ValueTask<CompiledWorkflow> CompileAsync(EnqueueJobRequest job, ServerCallContext context)
    {
        if (await TryFillAsync(job, context).ConfigureAwait(false) is { } filled) return filled;
        return await CompileDocumentAsync(job, static _ => { }, context).ConfigureAwait(false);
    }

    /// <summary>Compiles a valid job as a document, without a template. <paramref name="complete"/> can add to the submission.</summary>
    public async ValueTask<CompiledWorkflow> CompileDocumentAsync(
        EnqueueJobRequest job, Action<SubmitWorkflowRequest> complete, ServerCallContext context)
    {
        var needsMajority = compiler.PoolsFor(context).NeedsMajority(job.Handler);
        var document = await WriteAsync(needsMajority == true ? new(job) { Consistency = Majority } : job, context).ConfigureAwait(false);
        complete(document);
        var compiled = await compiler.CompileAsync(document, context, isJob: true).ConfigureAwait(false);
        return compiled with { IsConsistencyUnknown = needsMajority is null && LeavesConsistencyOpen(job) };
    }

    private static bool LeavesConsistencyOpen(EnqueueJobRequest job) => job is { Consistency: "", IsWorkflow: false };

    private async ValueTask<SubmitWorkflowRequest> WriteAsync(EnqueueJobRequest job, ServerCallContext context)
    {
        using var reservation = await compiler.ReserveIfLargeAsync([job.ArgumentsJson], context.CancellationToken).ConfigureAwait(false);
        var arguments = JobArguments.OfNamed(JobRequestReader.ArgumentsOf(job), JobDocument.ReservedMemberOf(job));
        return JobDocument.Write(job, arguments);
    }

    // Returns the names of an object's members, each with its quotes, or null if they are too long.
    private static string? NamesOf(byte[] arguments)
    {
        Span<byte> names = stackalloc byte[Math.Min(arguments.Length, NameBytesMax)];
        var length = 0;
        for (var members = new JsonMemberScanner(arguments); members.MoveNext(); length += members.QuotedName.Length)
        {
            if (!members.QuotedName.TryCopyTo(names[length..])) return null;
        }

        return Encoding.UTF8.GetString(names[..length]);
    }

    private static JobSettings SettingsOf(EnqueueJobRequest job)
    {
        var (backoff, maxBackoff) = JobDocument.BackoffOf(job);
        var priority = job.Priority.Length == 0 ? Priority.Normal : Enum.Parse<Priority>(job.Priority, ignoreCase: true);
        return new JobSettings(job.Attempts, backoff, maxBackoff, TimeSpan.FromMilliseconds(job.TimeoutMs), priority);
    }

    // Returns null if the template has no unambiguous position for the concurrency key.
    private async ValueTask<CompiledWorkflow?> TryFillAsync(EnqueueJobRequest job, ServerCallContext context)
    {
        using var reservation = await compiler.ReserveIfLargeAsync([job.ArgumentsJson], context.CancellationToken).ConfigureAwait(false);
        // A due time becomes part of the input, so the arguments alone wouldn't give the ID.
        ReadOnlyMemory<byte> hashed = default;
        var arguments = JobDocument.WaitFieldOf(job) is null
            ? JobRequestReader.ArgumentsOf(job, out hashed)
            : JobRequestReader.ArgumentsOf(job);
        var key = job.ConcurrencyKey.Length > 0 ? VaryingParts.ToStored(DocumentSyntax.AsLiteral(job.ConcurrencyKey)) : null;
        var shape = new JobShape(job.Handler, NamesOf(arguments), JobDocument.WaitFieldOf(job), job.NeedsMajority, key is not null);
        var template = node.Documents.Jobs.Find(shape, node.ClusterSnapshot)
            ?? await CompileTemplateAsync(job, shape, arguments, context).ConfigureAwait(false);
        compiler.RequireGrants(template.Parsed, context);
        if (template is { HasSchema: true, WrapsArguments: false }
            && compiler.PoolsFor(context).ValidateArguments(job.Handler, arguments) is [_, ..] faults)
            throw ApiErrors.Invalid($"The schema of {job.Handler} rejects the job: {faults[0].Message}");
        if (template.WrapsArguments) (arguments, hashed) = (JobRequestReader.Wrap(job, arguments), default);
        var definition = WorkflowCompiler.Fill(template.With(SettingsOf(job)), job.Labels, key);
        if (definition is null) return null;
        return new CompiledWorkflow(template.Parsed, definition, JobDocument.InputOf(job, arguments))
        {
            HashedInput = hashed,
            IsConsistencyUnknown = !template.IsHandlerKnown && LeavesConsistencyOpen(job),
        };
    }

    private async Task<JobTemplate> CompileTemplateAsync(EnqueueJobRequest job, JobShape shape, byte[] json, ServerCallContext context)
    {
        var arguments = JobArguments.OfNamed(json, JobDocument.ReservedMemberOf(job));
        var snapshot = node.ClusterSnapshot;
        var needsMajority = compiler.PoolsFor(context).NeedsMajority(job.Handler);
        var withoutOptions = new EnqueueJobRequest
        {
            Handler = job.Handler,
            Consistency = needsMajority == true ? Majority : job.Consistency,
            DelayMs = job.DelayMs,
            AtUnixMs = job.AtUnixMs,
            ConcurrencyKey = shape.HasConcurrencyKey ? VaryingParts.KeyPlaceholder : "",
        };
        var document = JobDocument.Write(withoutOptions, arguments);
        var (parsed, isValidForEveryone) = await compiler.ReadJobAsync(document, context).ConfigureAwait(false);
        var template = new JobTemplate(parsed, wrapsArguments: arguments.Input != json, snapshot)
        {
            HasSchema = compiler.PoolsFor(context).HasSchema(job.Handler),
            IsHandlerKnown = needsMajority is not null,
        };
        if (isValidForEveryone) node.Documents.Jobs.Add(shape, template);
        return template;
    }
}
