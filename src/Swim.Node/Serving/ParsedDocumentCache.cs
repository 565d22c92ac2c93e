using System.Collections.Concurrent;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Node.Serving;

/// <summary>
/// A validated workflow definition, together with the derived values that submissions need. Each value is computed once, on demand. This
/// class is thread-safe.
/// </summary>
internal sealed class ParsedDocument(WorkflowDefinition definition)
{
    public WorkflowDefinition Definition => definition;

    public byte[] Canonical => field ??= CanonicalWorkflow.Write(definition);

    /// <summary>The grants that a submitter needs for the document's tools.</summary>
    public string[] RequiredGrants => field ??= [.. GuardedTools.Of(definition)];

    /// <summary>True if a task receives the submitter's trace context.</summary>
    public bool UsesTrace { get; } = definition.Level > 0 || definition.Tasks.Any(static task => ToolTrace.Concerns(task.Tool));

    /// <summary>Gets the values of the definition's waits that depend on the input, and may therefore cause warnings.</summary>
    public WaitInputValidator Waits => field ??= new(definition);

    /// <summary>Gets the reasons to reject the document if it is new.</summary>
    public DocumentError[] Mistakes => field ??= [.. WorkflowMistakes.Of(definition)];

    /// <summary>Gets the reasons to reject the document as a new call of a workflow method.</summary>
    public DocumentError[] StepMistakes => field ??= [.. WorkflowMistakes.OfStep(definition)];

    public CanonicalTemplate Template => field ??= new(Canonical);

    /// <summary>
    /// Gets the same document with a placeholder label, which a submission's labels replace. It is a separate definition, because labels
    /// raise the language level.
    /// </summary>
    public ParsedDocument Labelled => field ??= new(RunLabels.Put(definition, new Dictionary<string, string> { ["_"] = "" }));

    /// <summary>
    /// The properties of the input that validation depended on. It is null if the definition was changed after validation.
    /// </summary>
    public InputQuestions? Questions { get; init; }

    /// <summary>The warnings that don't depend on the input, or null until they have been computed.</summary>
    public string[]? Warnings { get; set; }
}

/// <summary>
/// Caches documents that were recently validated without errors, because an application submits the same few documents all day. An entry is
/// valid while the members and workers stay the same, and for any input that has the same shape wherever validation inspected it. This
/// class is thread-safe.
/// </summary>
internal sealed class ParsedDocumentCache
{
    /// <summary>
    /// The maximum number of characters in a cached document, including the documents that it includes. Longer documents are parsed every
    /// time.
    /// </summary>
    public const int LengthMax = 32 * 1024;

    // The limit for all entries together, in characters. Their parsed form takes about twenty times as much memory.
    private const int TotalLengthMax = 256 * 1024;
    private const int LengthPerTask = 256;

    private readonly ConcurrentDictionary<Key, Entry> _entries = new();
    private int _totalLength;

    /// <summary>Gets the templates of jobs, which are found by their shape instead of their text.</summary>
    public JobTemplateCache Jobs { get; } = new();

    /// <summary>Returns the cached document, or null if it must be parsed.</summary>
    public ParsedDocument? Find(WorkflowSource source, RunInput input, ClusterSnapshot snapshot) =>
        EntryOf(source, input.IsGiven, snapshot) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Parsed : null;

    /// <summary>Returns the cached document for an input that hasn't been parsed into a tree, or null.</summary>
    public ParsedDocument? Find(WorkflowSource source, UserJson input, ClusterSnapshot snapshot) =>
        EntryOf(source, input.IsGiven, snapshot) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Parsed : null;

    /// <summary>
    /// Adds a document. <paramref name="input"/> must have recorded what validation inspected, and <paramref name="snapshot"/> must have
    /// been taken before validation.
    /// </summary>
    public void Add(WorkflowSource source, RunInput input, ClusterSnapshot snapshot, ParsedDocument parsed)
    {
        // A short document can expand to many tasks, so each task counts too.
        var length = Math.Max(source.Length, LengthPerTask * parsed.Definition.AllTasks.Count());
        if (KeyOf(source, input.IsGiven) is not { } key || length > TotalLengthMax) return;
        if (!_entries.ContainsKey(key) && Interlocked.Add(ref _totalLength, length) > TotalLengthMax)
        {
            _entries.Clear();
            Volatile.Write(ref _totalLength, length);
        }

        _entries[key] = new Entry(parsed, input.Questions!, snapshot);
    }

    private Entry? EntryOf(WorkflowSource source, bool hasInput, ClusterSnapshot snapshot) =>
        KeyOf(source, hasInput) is { } key && _entries.TryGetValue(key, out var entry) && entry.Snapshot.IsSameAs(snapshot) ? entry : null;

    private static Key? KeyOf(WorkflowSource source, bool hasInput) =>
        source.Length > LengthMax ? null : new Key(source.Document, source.Format, IncludedOf(source), hasInput);

    private static string IncludedOf(WorkflowSource source) => source.Included is not { Count: > 0 } included
        ? ""
        : string.Concat(included.Select(static pair => $"{pair.Key.Length}:{pair.Key}{pair.Value.Length}:{pair.Value}"));

    private readonly record struct Key(string Document, string Format, string Included, bool HasInput);

    private sealed record Entry(ParsedDocument Parsed, InputQuestions Questions, ClusterSnapshot Snapshot);
}

/// <summary>
/// The snapshots of members and workers against which a document is validated. Each snapshot is replaced whenever it changes, so they can
/// be compared by reference.
/// </summary>
internal readonly record struct ClusterSnapshot(Core.Membership.MembersSnapshot Members, Core.Scheduling.PoolDirectory Pools)
{
    public bool IsSameAs(ClusterSnapshot other) => ReferenceEquals(Members, other.Members) && ReferenceEquals(Pools, other.Pools);
}
