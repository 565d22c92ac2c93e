using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>What to say to somebody who writes as in another language.</summary>
internal static class Hints
{
    /// <summary>A sentence that begins with a space, or nothing.</summary>
    public static string For(string written) => written.ToLowerInvariant() switch
    {
        "and" or "&" => NearestName.Asking("&&"),
        "or" or "|" => NearestName.Asking("||"),
        "not" => NearestName.Asking("!"),
        "=" or "===" or "is" => NearestName.Asking("=="),
        "!==" or "<>" => NearestName.Asking("!="),
        "none" or "nil" => NearestName.Asking("null"),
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

    public static string ForFunction(string name, IEnumerable<string> known) => name.ToLowerInvariant() switch
    {
        "len" or "length" or "count" => NearestName.Asking("size"),
        "fromjson" => NearestName.Asking("json"),
        "tojson" or "tostring" => NearestName.Asking("text"),
        "now" => " An expression has no clock.",
        "uint" or "bytes" or "type" => " This part of CEL is left out.",
        "not" or "if" => For(name),
        _ when known.Contains("math." + name) => NearestName.Asking("math." + name),
        _ => NearestName.Suggest(name, known),
    };
}
