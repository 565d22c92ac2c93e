using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Swim.Client.Flows.Compiling;

/// <summary>How names and texts are written in a document.</summary>
internal static partial class Spelling
{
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
