using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// What the reading of a document has asked of its input. Another input that gives the same answers gives the same definition, so the
/// document need not be read for it again. Of any thread once the reading is over.
/// </summary>
public sealed class InputQuestions
{
    private readonly List<(IReadOnlyList<string> Path, int Steps, string Kind)> _asked = [];
    private bool _isIndirect;

    internal int Count => _asked.Count;

    /// <summary>The reading has followed that path into the input.</summary>
    internal void Note(RunInput input, IReadOnlyList<string> path)
    {
        var (steps, kind) = Follow(input.Value, path);
        _asked.Add((path, steps, kind));
    }

    /// <summary>The reading has come to the input through the output of a task.</summary>
    internal void NoteIndirect() => _isIndirect = true;

    /// <summary>True where the reading would have come to the same with this input.</summary>
    public bool AreAnsweredAlikeBy(RunInput input) =>
        !_isIndirect && _asked.TrueForAll(one => Follow(input.Value, one.Path) == (one.Steps, one.Kind));

    /// <summary>Tells the same for an input as it was parsed, which is null if there is none.</summary>
    internal bool AreAnsweredAlikeBy(DocumentNode? input)
    {
        foreach (var (path, steps, kind) in _asked)
        {
            if (Follow(input, path) != (steps, kind)) return false;
        }

        return !_isIndirect;
    }

    private static (int Steps, string Kind) Follow(DocumentNode? value, IReadOnlyList<string> path)
    {
        if (value is null) return (0, ValueShape.KindOf(null));
        var steps = 0;
        for (; steps < path.Count && ValueReference.Step(value, path[steps]) is { } next; steps++) value = next;
        return (steps, value.Describe());
    }

    private static (int Steps, string Kind) Follow(JsonNode? value, IReadOnlyList<string> path)
    {
        var (steps, shape) = (0, ValueShape.Of(value, static _ => ValueShape.Text));
        for (; steps < path.Count && shape.Step(path[steps]) is { } next; steps++) shape = next;
        return (steps, shape.Kind);
    }
}
