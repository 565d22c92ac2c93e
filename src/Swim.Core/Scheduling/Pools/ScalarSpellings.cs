using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Maps the spellings of a number, a UUID or a time to one of them, for a <see cref="ValueForm"/>. It may accept more spellings than a
/// worker does, because a task that its worker can't read never runs.
/// </summary>
internal static class ScalarSpellings
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    // Each format has a full date, because the parser would otherwise read the clock.
    private static readonly string[] InstantFormats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzz", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd",
        "yyyyMMdd'T'HHmmss.FFFFFFFK", "yyyyMMdd",
    ];

    /// <summary>Returns null if the type is unknown, or if the value isn't one of its spellings.</summary>
    public static JsonNode? Normalize(string type, JsonNode value) => type switch
    {
        "number" => NumberOf(ValueTemplate.TextOf(value)),
        "double" => double.TryParse(ValueTemplate.TextOf(value), NumberStyles.Float, Invariant, out var number)
            ? NumberOf(number.ToString("R", Invariant))
            : null,
        "uuid" => Guid.TryParse(ValueTemplate.TextOf(value).Replace("urn:uuid:", "", StringComparison.Ordinal), out var id)
            ? JsonValue.Create(id.ToString())
            : null,
        "date" => InstantOf(value) is { } day ? JsonValue.Create(day.ToString("yyyy-MM-dd", Invariant)) : null,
        "instant" => InstantOf(value) is { } instant
            ? JsonValue.Create(instant.ToUniversalTime().ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", Invariant))
            : null,
        "duration" => TimeSpan.TryParseExact(ValueTemplate.TextOf(value), "c", Invariant, out var length)
            ? JsonValue.Create(length.ToString("c", Invariant))
            : null,
        _ => null,
    };

    /// <summary>Reads a number exactly, even in a form that JSON doesn't allow, such as <c>+07.</c> and <c>1_000</c>.</summary>
    public static JsonNode? NumberOf(string text)
    {
        text = text.Trim().Replace("_", "", StringComparison.Ordinal);
        if (!text.AsSpan().ContainsAnyInRange('0', '9')) return null;
        var digits = text.TrimStart('+', '-').TrimStart('0').TrimEnd('.');
        var json = (text[0] == '-' ? "-" : "") + (digits is [>= '1' and <= '9', ..] ? digits : $"0{digits}");
        return CanonicalJson.TryRead(Encoding.UTF8.GetBytes(json), out var number) && number?.GetValueKind() == JsonValueKind.Number
            ? number
            : null;
    }

    private static DateTimeOffset? InstantOf(JsonNode value) => DateTimeOffset.TryParseExact(
        ValueTemplate.TextOf(value).Replace(' ', 'T').ToUpperInvariant(), InstantFormats, Invariant, DateTimeStyles.AssumeUniversal,
        out var instant)
        ? instant
        : null;
}
