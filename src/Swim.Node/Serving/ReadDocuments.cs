using System.Collections.Concurrent;
using Swim.Core.Planning.Claims;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Reading;
using Swim.Core.Workflows.Sharing;

namespace Swim.Node.Serving;

/// <summary>
/// A validated workflow definition, together with the derived values that submissions need. Each value is computed once, on demand. This
/// class is thread-safe.
/// </summary>
internal sealed class ReadDocument(WorkflowDefinition definition)
{
    public WorkflowDefinition Definition => definition;

    public byte[] Canonical => field ??= CanonicalWorkflow.Write(definition);

    /// <summary>The grants that a submitter needs for the document's tools.</summary>
    public string[] Guarded => field ??= [.. GuardedTools.Of(definition)];

    /// <summary>True if a task receives the submitter's trace context.</summary>
    public bool UsesTrace { get; } = definition.Level > 0 || definition.Tasks.Any(static task => ToolTrace.Concerns(task.Tool));

    /// <summary>Gets the values of the definition's waits that depend on the input, and may therefore cause warnings.</summary>
    public WaitInputs Waits => field ??= new(definition);

    public CanonicalTemplate Template => field ??= new(Canonical);

    /// <summary>
    /// Gets the same document with a placeholder label, which a submission's labels replace. It is a separate definition, because labels
    /// raise the language level.
    /// </summary>
    public ReadDocument Labelled => field ??= new(RunLabels.Put(definition, new Dictionary<string, string> { ["_"] = "" }));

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
internal sealed class ReadDocuments
{
    /// <summary>
    /// The maximum number of characters in a cached document, including the documents that it includes. Longer documents are parsed every
    /// time.
    /// </summary>
    public const int LengthMax = 32 * 1024;

    // The limit for all entries together, in characters. Their parsed form takes about twenty times as much memory.
    private const int TotalLengthMax = 256 * 1024;
    private const int LengthOfEntry = 256;

    private readonly ConcurrentDictionary<Key, Entry> _known = new();
    private int _length;

    /// <summary>Returns the cached document, or null if it must be parsed.</summary>
    public ReadDocument? Find(WorkflowSource source, RunInput input, ClusterSight sight) =>
        EntryOf(source, input.IsGiven, sight) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Read : null;

    /// <summary>Returns the cached document for a parsed input, which is null if there is no input.</summary>
    public ReadDocument? Find(WorkflowSource source, DocumentNode? input, ClusterSight sight) =>
        EntryOf(source, input is not null, sight) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Read : null;

    /// <summary>
    /// Adds a document. <paramref name="input"/> must have recorded what validation inspected, and <paramref name="sight"/> must have been
    /// taken before validation.
    /// </summary>
    public void Keep(WorkflowSource source, RunInput input, ClusterSight sight, ReadDocument read)
    {
        // A short document can expand to many tasks, so each task counts too.
        var length = Math.Max(source.Length, LengthOfEntry * read.Definition.AllTasks.Count());
        if (KeyOf(source, input.IsGiven) is not { } key || length > TotalLengthMax) return;
        if (!_known.ContainsKey(key) && Interlocked.Add(ref _length, length) > TotalLengthMax)
        {
            _known.Clear();
            Volatile.Write(ref _length, length);
        }

        _known[key] = new Entry(read, input.Questions!, sight);
    }

    private Entry? EntryOf(WorkflowSource source, bool hasInput, ClusterSight sight) =>
        KeyOf(source, hasInput) is { } key && _known.TryGetValue(key, out var entry) && entry.Sight.IsSameAs(sight) ? entry : null;

    private static Key? KeyOf(WorkflowSource source, bool hasInput) =>
        source.Length > LengthMax ? null : new Key(source.Document, source.Format, IncludedOf(source), hasInput);

    private static string IncludedOf(WorkflowSource source) => source.Included is not { Count: > 0 } included
        ? ""
        : string.Concat(included.Select(static one => $"{one.Key.Length}:{one.Key}{one.Value.Length}:{one.Value}"));

    private readonly record struct Key(string Document, string Format, string Included, bool HasInput);

    private sealed record Entry(ReadDocument Read, InputQuestions Questions, ClusterSight Sight);
}

/// <summary>
/// The snapshots of members and workers against which a document is validated. Each snapshot is replaced whenever it changes, so they can
/// be compared by reference.
/// </summary>
internal readonly record struct ClusterSight(Core.Membership.MembersSnapshot Members, Core.Pools.PoolDirectory Pools)
{
    public bool IsSameAs(ClusterSight other) => ReferenceEquals(Members, other.Members) && ReferenceEquals(Pools, other.Pools);
}
