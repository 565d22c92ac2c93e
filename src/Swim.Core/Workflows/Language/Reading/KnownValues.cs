using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows.Reading;

/// <summary>What a submitted document and its input tell of the values that references point into, before anything runs.</summary>
internal sealed class KnownValues
{
    // A task may hand on another's output. Further back than this nothing is known.
    private const int HandedOnMax = 16;

    private readonly Dictionary<string, DocumentNode> _tasks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, JsonNode?> _answers = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Dictionary<string, ValueShape>> _shapes = [];
    private readonly RunInput? _input;
    private readonly KnownValues? _outer;

    /// <summary>Of the list of tasks as it is written, and the input where it is known.</summary>
    public KnownValues(IEnumerable<DocumentNode> tasks, RunInput? input, KnownValues? outer)
    {
        (_input, _outer) = (input, outer);
        foreach (var task in tasks)
        {
            if (Member(task, "id") is { Kind: DocumentKind.Text } id) _tasks.TryAdd(id.Value, task);
        }
    }

    /// <summary>True when the document has a task of that id.</summary>
    public bool HasTask(string id) => _tasks.ContainsKey(id) || _outer?.HasTask(id) == true;

    /// <summary>True for a path into the <c>json</c> that HTTP tools give: older nodes do not.</summary>
    public bool IsJsonOfTool(ValueReference reference) => reference.Steps is ["json", ..]
        && Member(_tasks.GetValueOrDefault(reference.Task), "tool")?.Value is ToolCatalog.HttpGet or ToolCatalog.HttpPost;

    /// <summary>True when the input is known and has a member of that name.</summary>
    public bool HasField(string name)
    {
        _input?.Questions?.Note(_input, []);
        _input?.Questions?.Note(_input, [name]);
        return _input?.Value is JsonObject members && members.ContainsKey(name);
    }

    /// <summary>Goes along the path as far as something can be there.</summary>
    public PathEnd Follow(ValueReference reference) => Follow(reference, 0);

    private PathEnd Follow(ValueReference reference, int handedOn)
    {
        if (reference.IsInput && handedOn == 0) _input?.Questions?.Note(_input, reference.Steps);
        else if (reference.IsInput) _input?.Questions?.NoteIndirect();
        var shape = reference.IsInput ? InputShape() : OutputOf(reference.Task, handedOn);
        for (var i = 0; i < reference.Steps.Count; i++)
        {
            if (shape.Step(reference.Steps[i]) is not { } next) return new PathEnd(false, i, shape);
            shape = next;
        }
        return new PathEnd(true, reference.Steps.Count, shape);
    }

    private ValueShape InputShape() => _input is null ? ValueShape.Unknown : ValueShape.Of(_input.Value, static _ => ValueShape.Text);

    private ValueShape OutputOf(string id, int handedOn)
    {
        if (!_tasks.TryGetValue(id, out var task)) return _outer?.OutputOf(id, handedOn) ?? ValueShape.Unknown;
        if (handedOn == HandedOnMax || GroupReader.Loops.Any(loop => Member(task, loop) is not null)) return ValueShape.Unknown;
        if (Member(task, "tool")?.Value == ToolCatalog.Shell
            && (Member(task, "output") ?? Member(Member(task, "arguments"), "output")) is { })
            return ToolCatalog.ShellOutputWithJson;
        if (ToolCatalog.Find(Member(task, "tool")?.Value ?? "") is not { } tool) return ValueShape.Unknown;
        if (tool.Output is { } shape) return shape;
        if (!_answers.TryGetValue(id, out var value)) _answers[id] = value = Member(Member(task, "arguments"), "value")?.ToJsonNode();
        return ValueShape.Of(value, text => ShapeOf(text, handedOn + 1));
    }

    // Each step of a path may lead to another path: without a memory that takes steps to the power of HandedOnMax.
    private ValueShape ShapeOf(string text, int handedOn)
    {
        if (!_shapes.TryGetValue(handedOn, out var known)) _shapes[handedOn] = known = new(ReferenceEqualityComparer.Instance);
        return known.TryGetValue(text, out var shape) ? shape : known[text] = FindShape(text, handedOn);
    }

    private ValueShape FindShape(string text, int handedOn)
    {
        if (!ValueReference.Begins(text, out _)) return text is ['$', '{' or 'I' or 'E', ..] ? ValueShape.Unknown : ValueShape.Text;
        if (ValueReference.Parse(text, out var length, out _, asSubmitted: true) is not { } whole) return ValueShape.Unknown;
        if (length < text.Length) return ValueShape.Text;
        return Follow(whole, handedOn) is { IsThere: true } end ? end.Shape : ValueShape.Unknown;
    }

    private static DocumentNode? Member(DocumentNode? node, string name) => node?.Find(name);
}

/// <summary>Where a path leads.</summary>
/// <param name="IsThere">False: nothing can ever be there.</param>
/// <param name="Steps">How many steps lead to something.</param>
/// <param name="Shape">What they lead to.</param>
internal readonly record struct PathEnd(bool IsThere, int Steps, ValueShape Shape);
