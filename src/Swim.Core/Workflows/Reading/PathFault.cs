using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>Says why nothing can be at the end of a path, and what was probably meant.</summary>
internal static class PathFault
{
    private const int NamesShownMax = 10;
    private const int PartsShownMax = 8;

    /// <summary>
    /// One or two sentences about <paramref name="reference"/>, which leads no further than <paramref name="end"/>. It is one of
    /// <paramref name="text"/>, which stands in the document as <paramref name="written"/>.
    /// </summary>
    public static string Describe(string written, ValueTemplate text, ValueReference reference, PathEnd end)
    {
        var says = $"{(reference.IsInput ? "The input has no value" : "There is never a value")} at {reference.ToShown()}";
        var step = reference.Steps[end.Steps];
        var sound = reference with { Steps = [.. reference.Steps.Take(end.Steps)] };
        var tail = After(reference, end.Steps);
        if (end.Shape.Names.Where(name => IsBegunBy(step, name)).MaxBy(static name => name.Length) is { } begun)
            return $"{says}. {Join(text, reference, sound with { Steps = [.. sound.Steps, begun] }, tail[(begun.Length + 1)..])}";
        var names = end.Shape.Names.Take(NamesShownMax + 1).ToList();
        if (names.Count > 0) return $"{says}: {sound.ToShown()} has {ListOf(names)}.{Advice(step, end.Shape)}";
        var mayBeText = end.Shape.Kind is not ("a list" or "an object") && written.Contains(tail, StringComparison.Ordinal);
        return $"{says}: {sound.ToShown()} is {end.Shape.Kind}. {(mayBeText ? Join(text, reference, sound, tail) : "Correct the path.")}";
    }

    private static string Advice(string step, ValueShape shape) =>
        step == "json" && shape.Names.Contains("stdout") ? " Add 'output: json' to that task." : NearestName.Suggest(step, shape.Names);

    // "stdout-1" and "stdout件" begin with a name that is there; "stdoutt" is a slip.
    private static bool IsBegunBy(string step, string name) =>
        name.Length > 0 && step.Length > name.Length && step.StartsWith(name, StringComparison.Ordinal) && !char.IsAsciiLetterOrDigit(step[name.Length]);

    private static string After(ValueReference reference, int steps) => "." + string.Join('.', reference.Steps.Skip(steps));

    private static string Join(ValueTemplate text, ValueReference reference, ValueReference sound, string tail)
    {
        var parts = text.Parts.SelectMany(part => part.Reference is null ? [part.Literal]
            : ReferenceEquals(part.Reference, reference) ? [sound.ToShown(), tail]
            : new[] { part.Reference.ToShown() }).ToList();
        if (parts.Count > PartsShownMax) parts = [sound.ToShown(), tail];
        return $"If '{DocumentPath.Shorten(tail)}' is text, join it to the value with builtin:concat: values: [{string.Join(", ", parts.Select(Quote))}].";
    }

    private static string Quote(string part) => part.Contains('"', StringComparison.Ordinal) ? $"'{DocumentPath.Shorten(part)}'" : $"\"{DocumentPath.Shorten(part)}\"";

    private static string ListOf(List<string> names) =>
        string.Join(", ", names.Take(NamesShownMax).Select(DocumentPath.Shorten)) + (names.Count > NamesShownMax ? " and more" : "");
}
