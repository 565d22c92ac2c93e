using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Maps the spellings of a number, a UUID or a time to one of them, for a <see cref="ValueForm"/>. It may accept more spellings than a
/// worker does, because a task that its worker can't read never runs. It may also accept fewer, because the node then fails the attempt.
/// </summary>
internal static class ScalarSpellings
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly string[] DateFormats = ["yyyy-MM-dd", "yyyyMMdd"];

    private static readonly Dictionary<string, (string Expected, Func<JsonNode, JsonNode?> Normalize)> Types = new(StringComparer.Ordinal)
    {
        ["string"] = ("a string", static value => value.GetValueKind() == JsonValueKind.String ? value.DeepClone() : null),
        ["number"] = ("a number", FromText(NumberOf)),
        ["float"] = ("a number", FromText(Rounded<float>)),
        ["double"] = ("a number", FromText(Rounded<double>)),
        ["decimal"] = ("a number", FromText(Rounded<decimal>)),
        ["uuid"] = ("a UUID", FromText(UuidOf)),
        ["date"] = ("a date such as 2030-01-31", FromText(static text => DateOf(text.Split('T', 't', ' ')[0]))),
        ["instant"] = ("a time with an offset, such as 2030-01-31T09:30:00Z", FromText(InstantOf)),
        ["datetime"] = ("a time such as 2030-01-31T09:30:00Z", FromText(DateTimeOf)),
        ["time"] = ("a time of day such as 09:30:00", FromText(static text => DurationOf(text, MidpointRounding.ToZero))),
        ["duration"] = ("a duration such as 1.09:30:00", FromText(static text => DurationOf(text, MidpointRounding.ToEven))),
    };

    /// <summary>Describes the spellings of a type for an error message. Returns null if the type is unknown.</summary>
    public static string? ExpectedFor(string type) => Types.GetValueOrDefault(type).Expected;

    /// <summary>Returns null if the value isn't a spelling of the type, which must be known.</summary>
    public static JsonNode? Normalize(string type, JsonNode value) => Types[type].Normalize(value);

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

    private static Func<JsonNode, JsonNode?> FromText(Func<string, JsonNode?> normalize) => value => normalize(ValueTemplate.TextOf(value));

    // NaN, the infinities and the extremes aren't numbers to a node, so they remain strings.
    private static JsonNode? Rounded<T>(string text)
        where T : INumber<T> =>
        T.TryParse(text, NumberStyles.Float, Invariant, out var number) && number.ToString(null, Invariant) is var digits
            ? NumberOf(digits) ?? digits
            : null;

    private static JsonNode? UuidOf(string text) =>
        Guid.TryParse(text.Replace("urn:uuid:", "", StringComparison.Ordinal), out var id) ? id.ToString() : null;

    // Times within one millisecond share a key, which can only delay a job.
    private static JsonNode? InstantOf(string text) =>
        Rfc3339Text.Parse(text) is not { } unixMs ? null : unixMs < 0 ? unixMs.ToString(Invariant) : Rfc3339Text.Format(unixMs);

    // A time without an offset counts as UTC.
    private static JsonNode? DateTimeOf(string text) =>
        DateOf(text) is { } day ? InstantOf($"{day}T00:00Z") : InstantOf(text) ?? InstantOf($"{text}Z");

    // Python keeps only microseconds. Without a colon, .NET would read days where Python reads hours and minutes.
    private static JsonNode? DurationOf(string text, MidpointRounding rounding)
    {
        if (!text.Contains(':', StringComparison.Ordinal) || !TimeSpan.TryParseExact(text, "c", Invariant, out var length)) return null;
        var ticks = Math.Round((decimal)length.Ticks / TimeSpan.TicksPerMicrosecond, rounding) * TimeSpan.TicksPerMicrosecond;
        return new TimeSpan(long.CreateSaturating(ticks)).ToString("c", Invariant);
    }
}
