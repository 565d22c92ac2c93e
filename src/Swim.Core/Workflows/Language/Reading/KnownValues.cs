using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Infers the shapes of the values that references point into, from a submitted document and its input, before anything runs. Validation
/// uses it to reject paths that can never exist. Each body has its own instance, which falls back to that of the enclosing body.
/// </summary>
internal sealed class KnownValues
{
    // A task such as builtin:echo can pass on another task's output. The shape is unknown beyond this many such hops.
    private const int HopsMax = 16;

    private readonly Dictionary<string, DocumentNode> _tasksById = new(StringComparer.Ordinal);

    // The 'value' arguments of the tasks that return that argument.
    private readonly Dictionary<string, JsonNode?> _valueArguments = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Dictionary<string, ValueShape>> _shapesByHops = [];
    private readonly RunInput? _input;
    private readonly KnownValues? _outer;

    /// <summary>Creates an instance for a list of tasks as they were written. The input is null if it isn't known.</summary>
    public KnownValues(IEnumerable<DocumentNode> tasks, RunInput? input, KnownValues? outer)
    {
        (_input, _outer) = (input, outer);
        foreach (var task in tasks)
        {
            if (Member(task, "id") is { Kind: DocumentKind.Text } id) _tasksById.TryAdd(id.Value, task);
        }
    }

    /// <summary>Returns true if this body or an enclosing one has a task with this ID.</summary>
    public bool HasTask(string id) => _tasksById.ContainsKey(id) || _outer?.HasTask(id) == true;

    /// <summary>Returns true for a path into the <c>json</c> property of an HTTP task's output, which needs a newer format.</summary>
    public bool IsHttpJsonPath(ValueReference reference) => reference.Steps is ["json", ..]
        && Member(_tasksById.GetValueOrDefault(reference.Task), "tool")?.Value is ToolCatalog.HttpGet or ToolCatalog.HttpPost;

    /// <summary>Returns true if the input is known and has a member with this name.</summary>
    public bool InputHasField(string name)
    {
        // The answer depends on the input, so both lookups are recorded. A cached definition is then reused only for similar inputs.
        _input?.Questions?.Record(_input, []);
        _input?.Questions?.Record(_input, [name]);
        return _input?.Value is JsonObject members && members.ContainsKey(name);
    }

    /// <summary>Follows a reference's path for as long as a value can exist.</summary>
    public PathEnd Follow(ValueReference reference) => Follow(reference, 0);

    private PathEnd Follow(ValueReference reference, int hops)
    {
        if (reference.IsInput && hops == 0) _input?.Questions?.Record(_input, reference.Steps);
        else if (reference.IsInput) _input?.Questions?.RecordIndirectUse();
        var shape = reference.IsInput ? InputShape() : OutputOf(reference.Task, hops);
        for (var i = 0; i < reference.Steps.Count; i++)
        {
            if (shape.Step(reference.Steps[i]) is not { } next) return new PathEnd(false, i, shape);
            shape = next;
        }
        return new PathEnd(true, reference.Steps.Count, shape);
    }

    private ValueShape InputShape() => _input is null ? ValueShape.Unknown : ValueShape.Of(_input.Value, static _ => ValueShape.Text);

    private ValueShape OutputOf(string id, int hops)
    {
        if (!_tasksById.TryGetValue(id, out var task)) return _outer?.OutputOf(id, hops) ?? ValueShape.Unknown;
        if (hops == HopsMax || GroupReader.Loops.Any(loop => Member(task, loop) is not null)) return ValueShape.Unknown;
        if (Member(task, "tool")?.Value == ToolCatalog.Shell
            && (Member(task, "output") ?? Member(Member(task, "arguments"), "output")) is { })
            return ToolCatalog.ShellOutputWithJson;
        if (ToolCatalog.Find(Member(task, "tool")?.Value ?? "") is not { } tool) return ValueShape.Unknown;
        if (tool.Output is { } shape) return shape;
        if (!_valueArguments.TryGetValue(id, out var value))
            _valueArguments[id] = value = Member(Member(task, "arguments"), "value")?.ToJsonNode();
        return ValueShape.Of(value, text => ShapeOf(text, hops + 1));
    }

    // Each step of a path can lead to another reference. Without this cache, the work would be exponential in HopsMax.
    private ValueShape ShapeOf(string text, int hops)
    {
        if (!_shapesByHops.TryGetValue(hops, out var cache)) _shapesByHops[hops] = cache = new(ReferenceEqualityComparer.Instance);
        return cache.TryGetValue(text, out var shape) ? shape : cache[text] = FindShape(text, hops);
    }

    private ValueShape FindShape(string text, int hops)
    {
        // A string that starts like an expression or a variable can have any type.
        if (!ValueReference.Begins(text, out _)) return text is ['$', '{' or 'I' or 'E', ..] ? ValueShape.Unknown : ValueShape.Text;
        if (ValueReference.Parse(text, out var length, out _, asSubmitted: true) is not { } reference) return ValueShape.Unknown;
        if (length < text.Length) return ValueShape.Text;
        return Follow(reference, hops) is { CanExist: true } end ? end.Shape : ValueShape.Unknown;
    }

    private static DocumentNode? Member(DocumentNode? node, string name) => node?.Find(name);
}

/// <summary>The result of following a reference's path through the known shapes.</summary>
/// <param name="CanExist">False if no value can ever exist at the path.</param>
/// <param name="Steps">The number of steps that can lead to a value.</param>
/// <param name="Shape">The shape of the value after those steps.</param>
internal readonly record struct PathEnd(bool CanExist, int Steps, ValueShape Shape);
