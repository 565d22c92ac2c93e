using System.Collections.Concurrent;
using Swim.Core.Planning.Claims;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Reading;
using Swim.Core.Workflows.Sharing;

namespace Swim.Node.Serving;

/// <summary>A definition, and what submissions need of it. Each of these is made once; of any thread.</summary>
internal sealed class ReadDocument(WorkflowDefinition definition)
{
    public WorkflowDefinition Definition => definition;

    public byte[] Canonical => field ??= CanonicalWorkflow.Write(definition);

    public string[] Guarded => field ??= [.. GuardedTools.Of(definition)];

    /// <summary>True where a task is given the submitter's trace.</summary>
    public bool UsesTrace { get; } = definition.Level > 0 || definition.Tasks.Any(static task => ToolTrace.Concerns(task.Tool));

    /// <summary>Gets the values for which an input may give cause for warnings.</summary>
    public WaitInputs Waits => field ??= new(definition);

    public CanonicalTemplate Template => field ??= new(Canonical);

    /// <summary>Gets the same with a label that stands for those of a submission. Labels raise the language level.</summary>
    public ReadDocument Labelled => field ??= new(RunLabels.Put(definition, new Dictionary<string, string> { ["_"] = "" }));

    /// <summary>What the reading asked of its input. It is null if the definition was changed afterwards.</summary>
    public InputQuestions? Questions { get; init; }

    /// <summary>Those that do not depend on the input; null until somebody has asked.</summary>
    public string[]? Warnings { get; set; }
}

/// <summary>
/// Documents that were read lately without a fault: an application submits the same few all day. A reading holds as long as members and
/// workers stay the same, and for each input that answers its questions alike. Of any thread.
/// </summary>
internal sealed class ReadDocuments
{
    /// <summary>Characters of one document with those that it includes. Longer ones are read each time.</summary>
    public const int LengthMax = 32 * 1024;

    // Of all together; what is read from them takes some twenty times as much.
    private const int TotalLengthMax = 256 * 1024;
    private const int LengthOfEntry = 256;

    private readonly ConcurrentDictionary<Key, Entry> _known = new();
    private int _length;

    /// <summary>Null where it has to be read.</summary>
    public ReadDocument? Find(WorkflowSource source, RunInput input, ClusterSight sight) =>
        EntryOf(source, input.IsGiven, sight) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Read : null;

    /// <summary>Does the same for an input as it was parsed, which is null if there is none.</summary>
    public ReadDocument? Find(WorkflowSource source, DocumentNode? input, ClusterSight sight) =>
        EntryOf(source, input is not null, sight) is { } entry && entry.Questions.AreAnsweredAlikeBy(input) ? entry.Read : null;

    /// <summary><paramref name="input"/> has the questions of the reading, and <paramref name="sight"/> was taken before it.</summary>
    public void Keep(WorkflowSource source, RunInput input, ClusterSight sight, ReadDocument read)
    {
        // A few characters may stand for very many tasks.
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

/// <summary>The snapshots by which a document is judged. Each is replaced whenever something in it changes.</summary>
internal readonly record struct ClusterSight(Core.Membership.MembersSnapshot Members, Core.Pools.PoolDirectory Pools)
{
    public bool IsSameAs(ClusterSight other) => ReferenceEquals(Members, other.Members) && ReferenceEquals(Pools, other.Pools);
}
