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

    private static readonly string[] DateFormats = ["yyyy-MM-dd", "yyyyMMdd"];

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
        "date" => DateOf(ValueTemplate.TextOf(value).Split('T', 't', ' ')[0]) is { } day ? JsonValue.Create(day) : null,
        "instant" => UnixMsOf(ValueTemplate.TextOf(value)) is { } unixMs and >= 0 ? JsonValue.Create(Rfc3339Text.Format(unixMs)) : null,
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

    private static string? DateOf(string text) =>
        DateOnly.TryParseExact(text, DateFormats, Invariant, DateTimeStyles.None, out var date) ? date.ToString("O", Invariant) : null;

    // A time without an offset counts as UTC. Times within one millisecond share a key, which can only delay a job.
    private static long? UnixMsOf(string text) =>
        DateOf(text) is { } day ? Rfc3339Text.Parse($"{day}T00:00Z") : Rfc3339Text.Parse(text) ?? Rfc3339Text.Parse($"{text}Z");
}
