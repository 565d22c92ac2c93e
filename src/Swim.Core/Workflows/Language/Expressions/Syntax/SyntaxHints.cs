namespace Swim.Core.Workflows;

/// <summary>
/// Provides hints for syntax errors in expressions, for users who write the syntax of another language, such as Python or GitHub Actions.
/// </summary>
internal static class SyntaxHints
{
    /// <summary>
    /// Returns the hint for an unexpected token. It is a sentence that starts with a space, or is empty. <c>Wording.Asking</c> builds the
    /// question "Did you mean ...?".
    /// </summary>
    public static Wording For(string written) => written.ToLowerInvariant() switch
    {
        "and" or "&" => Wording.Asking("&&"),
        "or" or "|" => Wording.Asking("||"),
        "not" => Wording.Asking("!"),
        "=" or "===" or "is" => Wording.Asking("=="),
        "!==" or "<>" => Wording.Asking("!="),
        "none" or "nil" => Wording.Asking("null"),
        "if" or "else" => " Write condition ? a : b.",
        "??" => " Write default(value, fallback).",
        "${{" => " This is an expression already: leave out ${{ and }}.",
        ['.', >= '0' and <= '9', ..] => " An index stands in brackets: list[0].",
        _ => "",
    };

    /// <summary>
    /// Returns the variable that a bare word from another tool probably means, such as <c>$ITEM</c> for <c>matrix</c>, or null.
    /// <paramref name="field"/> is the name after the word's dot, or empty.
    /// </summary>
    public static string? Variable(string word, string field) => word.ToLowerInvariant() switch
    {
        "matrix" or "item" => $"$ITEM.{field}".TrimEnd('.'),
        "input" or "inputs" => $"$INPUT.{field}".TrimEnd('.'),
        "needs" or "steps" or "tasks" or "output" or "outputs" => $"$OUTPUT[{(field.Length > 0 ? field : "task")}]",
        "index" or "error" or "run" or "results" => "$" + word.ToUpperInvariant(),
        _ => null,
    };

    public static Wording ForFunction(string name, IEnumerable<string> known) => name.ToLowerInvariant() switch
    {
        "len" or "length" or "count" => Wording.Asking("size"),
        "fromjson" => Wording.Asking("json"),
        "tojson" or "tostring" => Wording.Asking("text"),
        "now" => " An expression has no clock.",
        "uint" or "bytes" or "type" => " This part of CEL is left out.",
        "not" or "if" => For(name),
        _ when known.Contains("math." + name) => Wording.Asking("math." + name),
        _ => Wording.Near(name, known),
    };
}
