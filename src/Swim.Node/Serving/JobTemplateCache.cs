using System.Collections.Concurrent;
using Swim.Core.Workflows;

namespace Swim.Node.Serving;

/// <summary>
/// Caches a compiled template for each shape of job. An entry is valid while the members and workers stay the same, and the cache is
/// cleared when it is full. This class is thread-safe.
/// </summary>
internal sealed class JobTemplateCache
{
    // The limit for all entries together, in characters of argument names. An entry also counts for the rest of its document.
    private const int TotalLengthMax = 256 * 1024;
    private const int LengthPerEntry = 256;

    private readonly ConcurrentDictionary<JobShape, JobTemplate> _templates = new();
    private int _totalLength;

    public JobTemplate? Find(JobShape shape, ClusterSnapshot snapshot) =>
        _templates.TryGetValue(shape, out var template) && template.Snapshot.IsSameAs(snapshot) ? template : null;

    public void Add(JobShape shape, JobTemplate template)
    {
        if (shape.ArgumentNames is null) return;
        // Each name appears in the document twice, and its reference is parsed too.
        var length = LengthPerEntry + (4 * shape.ArgumentNames.Length);
        if (!_templates.ContainsKey(shape) && Interlocked.Add(ref _totalLength, length) > TotalLengthMax)
        {
            _templates.Clear();
            Volatile.Write(ref _totalLength, length);
        }

        _templates[shape] = template;
    }
}

/// <summary>
/// Everything that a job's template depends on. The types of the arguments don't matter, because the document only passes them on.
/// </summary>
/// <param name="Handler">The name of the handler or workflow method.</param>
/// <param name="ArgumentNames">The quoted names of the arguments, or null if they are too long to be cached.</param>
/// <param name="WaitField">The field of <c>wait_for</c> in a delayed job, or null.</param>
/// <param name="NeedsMajority">True if the caller asks for majority consistency.</param>
/// <param name="HasConcurrencyKey">True if the job has a concurrency key, for which the template has a placeholder.</param>
internal readonly record struct JobShape(
    string Handler, string? ArgumentNames, string? WaitField, bool NeedsMajority, bool HasConcurrencyKey);

/// <summary>The compiled document of all jobs with one shape. This class is thread-safe.</summary>
/// <param name="parsed">The document, which has the default settings.</param>
/// <param name="wrapsArguments">True if the arguments are passed as one value, because the document can't refer to their names.</param>
/// <param name="snapshot">The members and workers against which the document was validated.</param>
internal sealed class JobTemplate(ParsedDocument parsed, bool wrapsArguments, ClusterSnapshot snapshot)
{
    // Most callers give all their jobs the same settings.
    private Variant? _latest;

    public ParsedDocument Parsed => parsed;

    public bool WrapsArguments => wrapsArguments;

    public ClusterSnapshot Snapshot => snapshot;

    /// <summary>True if the handler's workers have a schema, against which each job's arguments must be validated.</summary>
    public bool HasSchema { get; init; }

    /// <summary>True if a worker has declared the handler, so that the document has the consistency that the handler needs.</summary>
    public bool IsHandlerKnown { get; init; }

    /// <summary>Returns the document with a job's own settings.</summary>
    public ParsedDocument With(JobSettings settings)
    {
        if (settings == JobSettings.Default) return parsed;
        if (_latest is { } latest && latest.Settings == settings) return latest.Parsed;
        var definition = settings.ApplyTo(parsed.Definition) ?? throw new InvalidOperationException("The template is not that of a job.");
        return (_latest = new Variant(settings, new ParsedDocument(definition))).Parsed;
    }

    private sealed record Variant(JobSettings Settings, ParsedDocument Parsed);
}
