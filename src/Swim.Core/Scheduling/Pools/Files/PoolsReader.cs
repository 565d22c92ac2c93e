using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Reads the configuration file that defines a node's elastic pools, which are worker processes that the node starts and stops.
/// </summary>
internal sealed class PoolsReader
{
    private const int ProcessesMax = 1_000;
    private static readonly string[] Fields = ["command", "args", "env", "cwd", "min", "max", "idle_timeout", "start_timeout"];

    private readonly ReadingContext _context = new(new ReaderOptions());
    private readonly EntryReader _entries;

    private PoolsReader() => _entries = new EntryReader(_context, static node => node.Node.Value);

    /// <summary>Returns the pools and the errors. If there are errors, the pools must not be used.</summary>
    public static (IReadOnlyList<PoolSettings> Pools, IReadOnlyList<DocumentError> Errors) Read(DocumentNode root)
    {
        var reader = new PoolsReader();
        return ([.. reader.ReadAll(new LocatedNode(root, "$"))], reader._context.Errors);
    }

    private IEnumerable<PoolSettings> ReadAll(LocatedNode root)
    {
        if (ObjectFields.Of(_context, root, "The file", ["pools"]) is not { } file) yield break;
        foreach (var (name, key, value) in _entries.ReadMembers(file, "pools"))
        {
            _entries.CheckName(name, key);
            if (ObjectFields.Of(_context, value, "A pool", Fields) is { } fields) yield return ReadOne(name, fields);
        }
    }

    private PoolSettings ReadOne(string name, ObjectFields fields)
    {
        var pool = new PoolSettings(name, _entries.ReadProgram(fields));
        var min = fields.Integer("min", 1, ProcessesMax) ?? pool.Min;
        return pool with
        {
            Min = (int)min,
            Max = (int)(fields.Integer("max", min, ProcessesMax) ?? min),
            IdleTimeout = ReadTime(fields, "idle_timeout") ?? pool.IdleTimeout,
            StartTimeout = ReadTime(fields, "start_timeout") ?? pool.StartTimeout,
        };
    }

    // A unit is required, because a bare number could mean seconds or milliseconds.
    private TimeSpan? ReadTime(ObjectFields fields, string name)
    {
        if (!fields.TryGet(name, out var field)) return null;
        if (field.Kind == DocumentKind.Text && DurationText.TryParse(field.Node.Value, out var time)
            && time.TotalSeconds >= 1 && time <= WorkflowLimits.TimeoutMax) return time;
        _context.Invalid(field, $"'{name}' must be from 1s to {DurationText.Of(WorkflowLimits.TimeoutMax)}: write it with its unit.");
        return null;
    }
}
