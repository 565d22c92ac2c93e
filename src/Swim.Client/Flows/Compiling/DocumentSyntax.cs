using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Formats the strings, names, durations and enum values that the client writes into workflow documents, and escapes them for the
/// documents' expression language.
/// </summary>
internal static partial class DocumentSyntax
{
    /// <summary>The longest wait that a document can have.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromDays(3_650);

    private static readonly JsonSerializerOptions RelaxedEscaping = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string TextOf(JsonObject document) => document.ToJsonString(RelaxedEscaping);

    /// <summary>Wraps an expression in the delimiters that embed it in a string.</summary>
    public static string Embed(string expression) => "${{ " + expression + " }}";

    /// <summary>Returns the text as a string literal of the expression language.</summary>
    public static string Quote(string text) =>
        $"'{CharacterToEscape().Replace(text, static character => $"\\x{(int)character.Value[0]:x2}")}'";

    /// <summary>Escapes text so that a node reads no part of it as a reference or an expression.</summary>
    /// <remarks>
    /// Each special character is replaced by an expression that yields it, because an inserted value is never parsed again. Doubling the
    /// dollar sign wouldn't work, because the meaning of <c>$$</c> depends on its position and on the input. The expression mentions
    /// <c>$RUN</c>, because braces without a variable are plain text.
    /// </remarks>
    public static string AsLiteral(string text) =>
        ReferenceMarker().Replace(text, static marker => Embed($"true ? {Quote(marker.Value)} : $RUN"));

    /// <summary>
    /// Returns the prefix of the task IDs for a handler or signal name: the part after the colon, reduced to 64 safe characters.
    /// </summary>
    public static string TaskIdPrefixOf(string tool) => string.Concat(tool[(tool.LastIndexOf(':') + 1)..].Take(64)
        .Select(static character => char.IsAsciiLetterOrDigit(character) || character == '-' ? character : '_'));

    public static JsonNode? Milliseconds(TimeSpan? time) => (long?)time?.TotalMilliseconds;

    public static string Duration(TimeSpan time) => FormattableString.Invariant($"{(long)time.TotalMilliseconds}ms");

    /// <summary>Returns an enum value in snake case, such as <c>cancel_running</c>, or null for null.</summary>
    [return: NotNullIfNotNull(nameof(choice))]
    public static string? Of<T>(T? choice)
        where T : struct, Enum => choice is { } value ? JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString()) : null;

    /// <summary>Adds a field unless it is null.</summary>
    public static JsonObject With(this JsonObject fields, string name, JsonNode? value)
    {
        if (value is not null) fields[name] = value;
        return fields;
    }

    [GeneratedRegex(@"[\x00-\x1f'\\${}]")]
    private static partial Regex CharacterToEscape();

    [GeneratedRegex(@"\$(?=[^0-9 ])|\{(?=\{)")]
    private static partial Regex ReferenceMarker();
}
