using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Swim.Client.Flows.Compiling;

/// <summary>How names and texts are written in a document.</summary>
internal static partial class Spelling
{
    /// <summary>The longest wait that a document can have.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromDays(3_650);

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string TextOf(JsonObject document) => document.ToJsonString(Plain);

    /// <summary>Returns what <see cref="TextOf"/> writes between the quotes of a string.</summary>
    public static string Escape(string text) => text.AsSpan().ContainsAnyExceptInRange(' ', '~') || text.AsSpan().ContainsAny('"', '\\')
        ? JsonValue.Create(text).ToJsonString(Plain)[1..^1]
        : text;

    public static string Embed(string expression) => "${{ " + expression + " }}";

    public static string Quote(string text) => $"'{Special().Replace(text, static unit => $"\\x{(int)unit.Value[0]:x2}")}'";

    /// <summary>
    /// Text in which nothing is a reference. What <c>$$</c> means depends on the place and the input, but an inserted value is never read
    /// again. So an expression inserts each sign. It names a variable, or it would be text itself.
    /// </summary>
    public static string AsText(string text) => Marker().Replace(text, static sign => Embed($"true ? {Quote(sign.Value)} : $RUN"));

    /// <summary>What the IDs of a tool's tasks begin with.</summary>
    public static string NameOf(string tool) => string.Concat(tool[(tool.LastIndexOf(':') + 1)..].Take(64)
        .Select(static unit => char.IsAsciiLetterOrDigit(unit) || unit == '-' ? unit : '_'));

    public static JsonNode? Milliseconds(TimeSpan? time) => (long?)time?.TotalMilliseconds;

    public static string Duration(TimeSpan time) => FormattableString.Invariant($"{(long)time.TotalMilliseconds}ms");

    /// <summary>One of several words, such as <c>cancel_running</c>; null for none.</summary>
    [return: NotNullIfNotNull(nameof(choice))]
    public static string? Of<T>(T? choice)
        where T : struct, Enum => choice is { } given ? JsonNamingPolicy.SnakeCaseLower.ConvertName(given.ToString()) : null;

    /// <summary>Adds a field unless it is null.</summary>
    public static JsonObject With(this JsonObject fields, string name, JsonNode? value)
    {
        if (value is not null) fields[name] = value;
        return fields;
    }

    [GeneratedRegex(@"[\x00-\x1f'\\${}]")]
    private static partial Regex Special();

    [GeneratedRegex(@"\$(?=[^0-9 ])|\{(?=\{)")]
    private static partial Regex Marker();
}
