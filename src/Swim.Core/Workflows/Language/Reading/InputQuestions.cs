using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// Records which paths in a workflow's input were examined while its document was validated, and what was found there. Another input with
/// the same types at those paths produces the same definition, so a cached definition can be reused for it. An instance is thread-safe once
/// validation has finished.
/// </summary>
internal sealed class InputQuestions
{
    // For each path, the number of steps that exist in the input, and the type of the value that they lead to.
    private readonly List<(IReadOnlyList<string> Path, int Steps, string Kind)> _lookups = [];

    // True if the input was reached through a task's output, so that `_lookups` is incomplete.
    private bool _isIndirect;

    internal int Count => _lookups.Count;

    /// <summary>Records that the reader has followed this path into the input.</summary>
    internal void Record(RunInput input, IReadOnlyList<string> path)
    {
        var (steps, kind) = Follow(input.Value, path);
        _lookups.Add((path, steps, kind));
    }

    /// <summary>Records that the reader has reached the input through a task's output. The definition can then never be reused.</summary>
    internal void RecordIndirectUse() => _isIndirect = true;

    /// <summary>Returns true if the document would produce the same definition with this input.</summary>
    public bool AreAnsweredAlikeBy(RunInput input) =>
        !_isIndirect && _lookups.TrueForAll(lookup => Follow(input.Value, lookup.Path) == (lookup.Steps, lookup.Kind));

    /// <summary>Performs the same check on an input's bytes, which are read only as deep as the longest path.</summary>
    internal bool AreAnsweredAlikeBy(UserJson input)
    {
        var depth = 0;
        foreach (var lookup in _lookups) depth = Math.Max(depth, lookup.Path.Count);
        return AreAnsweredAlikeBy(input.Outline(depth));
    }

    /// <summary>Performs the same check on a parsed document, which is null if there is no input.</summary>
    internal bool AreAnsweredAlikeBy(DocumentNode? input)
    {
        foreach (var (path, steps, kind) in _lookups)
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
