using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Swim.Node.Web.Screens;

/// <summary>Numbers, lists and JSON for people. Nothing here is markup: the views escape all of it.</summary>
internal static class Texts
{
    /// <summary>Of one value on a page.</summary>
    private const int LengthMax = 64 * 1024;

    private const int DepthMax = 128;

    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = DepthMax };

    public static string Number(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    public static string Count(long count, string noun) => $"{Number(count)} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>The first few of so many names.</summary>
    public static string Some(IEnumerable<string> names, int count, int most) =>
        string.Join(", ", names.Take(most)) + (count > most ? $" and {Number(count - most)} more" : "");

    /// <summary>No character is cut in two.</summary>
    public static string Cut(string text, int length) =>
        text.Length <= length ? text : $"{text.AsSpan(0, char.IsHighSurrogate(text[length - 2]) ? length - 2 : length - 1)}…";

    public static string FirstLine(string text, int length) => Cut(text.Split('\n', 2)[0].Trim(), length);

    public static string Json(string json)
    {
        if (json.Length > LengthMax) return $"{Cut(json, LengthMax)}\n\nThis is the beginning of {Count(json.Length, "character")}.";
        try
        {
            // Indenting deep nesting makes much of little.
            var indented = JsonSerializer.Serialize(JsonElement.Parse(json, new() { MaxDepth = DepthMax }), Indented);
            return indented.Length > 4 * LengthMax ? json : indented;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return json;
        }
    }
}
