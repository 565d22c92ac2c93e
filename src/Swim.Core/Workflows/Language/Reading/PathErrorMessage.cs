namespace Swim.Core.Workflows;

/// <summary>
/// Builds the error message for a reference whose path can never exist, with a suggestion of what the author probably meant.
/// </summary>
internal static class PathErrorMessage
{
    private const int NamesShownMax = 10;

    /// <summary>
    /// Returns the message for <paramref name="reference"/>, whose path is valid only as far as <paramref name="end"/>.
    /// <paramref name="written"/> is the string that contains the reference.
    /// </summary>
    public static Wording Describe(string written, ValueReference reference, PathEnd end)
    {
        var opening = $"{(reference.IsInput ? "The input has no value" : "There is never a value")} at {reference.ToShown()}";
        var step = reference.Steps[end.Steps];
        var validPrefix = reference with { Steps = [.. reference.Steps.Take(end.Steps)] };
        var tail = RemainingPath(reference, end.Steps);
        if (end.Shape.Names.Where(name => IsNameWithSuffix(step, name)).MaxBy(static name => name.Length) is { } prefixName)
            return $"{opening}. {SuggestExpression(validPrefix with { Steps = [.. validPrefix.Steps, prefixName] }, tail[(prefixName.Length + 1)..])}";
        var names = end.Shape.Names.Take(NamesShownMax + 1).ToList();
        if (names.Count > 0) return $"{opening}: {validPrefix.ToShown()} has {ListOf(names)}." + Advice(step, end.Shape);
        var mayBeText = end.Shape.Kind is not ("a list" or "an object") && written.Contains(tail, StringComparison.Ordinal);
        return $"{opening}: {validPrefix.ToShown()} is {end.Shape.Kind}. {(mayBeText ? SuggestExpression(validPrefix, tail) : "Correct the path.")}";
    }

    private static Wording Advice(string step, ValueShape shape) =>
        step == "json" && shape.Names.Contains("stdout") ? " Add 'output: json' to that task." : Wording.Near(step, shape.Names);

    // "stdout-1" and "stdout件" are probably an existing name followed by literal text, whereas "stdoutt" is a typo.
    private static bool IsNameWithSuffix(string step, string name) =>
        name.Length > 0 && step.Length > name.Length && step.StartsWith(name, StringComparison.Ordinal)
            && !char.IsAsciiLetterOrDigit(step[name.Length]);

    private static string RemainingPath(ValueReference reference, int steps) => "." + string.Join('.', reference.Steps.Skip(steps));

    /// <summary>Suggests an expression that ends the path before the literal text.</summary>
    private static string SuggestExpression(ValueReference validPrefix, string tail)
    {
        var value = (validPrefix with { Steps = [] }).ToShown() + string.Concat(validPrefix.Steps.Select(InExpression));
        var text = DocumentPath.Shorten(tail);
        return $"If '{text}' is text, write \"${{{{ {DocumentPath.Shorten(value)} }}}}{text}\".";
    }

    // A name such as "a-b" needs brackets, because in an expression it would be a subtraction.
    private static string InExpression(string step) => step switch
    {
        [_, ..] when step.All(char.IsAsciiDigit) => $"[{step}]",
        [> '9', ..] when step.All(static character => char.IsAsciiLetterOrDigit(character) || character == '_') => $".{step}",
        _ => $"['{step}']",
    };

    private static string ListOf(List<string> names) =>
        string.Join(", ", names.Take(NamesShownMax).Select(DocumentPath.Shorten)) + (names.Count > NamesShownMax ? " and more" : "");
}
