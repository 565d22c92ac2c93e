using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>What to say to somebody who writes as in another language.</summary>
internal static class Hints
{
    /// <summary>A sentence that begins with a space, or nothing.</summary>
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
    /// The variable that a bare word stands for, in GitHub Actions for one; <paramref name="field"/> is empty or what follows its dot.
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
