using System.Text.RegularExpressions;

namespace Swim.Node.Schemas;

/// <summary>Matches the <c>pattern</c> of a JSON Schema, which is a JavaScript regular expression.</summary>
internal static partial class SchemaPattern
{
    private const string Spaces = @"\s\u00A0\u1680\u2000-\u200A\u2028\u2029\u202F\u205F\u3000\uFEFF";
    private const string SurrogatePair = @"[\uD800-\uDBFF][\uDC00-\uDFFF]";

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    /// <exception cref="RegexParseException">The pattern is invalid.</exception>
    /// <exception cref="RegexMatchTimeoutException">Matching has taken too long.</exception>
    public static bool IsMatch(string text, string pattern) =>
        Regex.IsMatch(text, Tokens().Replace(pattern, Translate), RegexOptions.ECMAScript, MatchTimeout);

    // Even in its ECMAScript mode, .NET lets $ match before a final line feed, knows only ASCII spaces, and matches half of an emoji.
    private static string Translate(Match token) => token.Value switch
    {
        "$" => @"\z",
        "." => $@"(?:{SurrogatePair}|[^\n\r\u2028\u2029\uD800-\uDFFF])",
        @"\s" => $"[{Spaces}]",
        @"\S" => $@"(?:{SurrogatePair}|[^{Spaces}\uD800-\uDFFF])",
        ['[', ..] set => Escapes().Replace(set, static escape => escape.Value == @"\s" ? Spaces : escape.Value),
        var other => other,
    };

    [GeneratedRegex(@"\\.|\[(?:\\.|[^\]\\])*\]?|[$.]")]
    private static partial Regex Tokens();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escapes();
}
