using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Describes, as a JSON object, how a customized culture differs from the stock culture of the same name, and rebuilds the culture from
/// that description. <c>CultureHeaders</c> sends the description with a job.
/// </summary>
internal static class CultureFormats
{
    private const string NameKey = nameof(CultureInfo.Name);
    private const string CalendarKey = nameof(DateTimeFormatInfo.Calendar);

    private static readonly ConditionalWeakTable<CultureInfo, string?> DescriptionsOfReadOnlyCultures = [];
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> SettingsByType = new();

    private static readonly JsonSerializerOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    /// <summary>Returns the differences as JSON, or null if there are none.</summary>
    public static string? Describe(CultureInfo culture, CultureInfo stock) =>
        ReferenceEquals(culture, stock) ? null
        : culture.IsReadOnly ? DescriptionsOfReadOnlyCultures.GetOrAdd(culture, Compare, stock)
        : Compare(culture, stock);

    /// <summary>
    /// Returns the stock culture with the described changes. Returns null if the description is malformed, or needs a calendar that the
    /// stock culture doesn't offer.
    /// </summary>
    public static CultureInfo? TryApply(string description, CultureInfo stock)
    {
        try
        {
            if (JsonNode.Parse(description) is not JsonObject changes) return null;
            // The caller can override the header with the culture's name. The description then belongs to another culture, and is ignored.
            if ((string?)changes[NameKey] != stock.Name) return stock;
            if (WithCalendar(stock, (string?)changes[CalendarKey] ?? NameOf(stock.DateTimeFormat.Calendar)) is not { } culture) return null;
            foreach (var part in PartsOf(culture))
            {
                foreach (var setting in SettingsOf(part))
                {
                    if (changes[setting.Name] is { } value) setting.SetValue(part, value.Deserialize(setting.PropertyType, Json));
                }
            }

            return CultureInfo.ReadOnly(culture);
        }
        catch (Exception error) when (error is JsonException or ArgumentException or InvalidOperationException or TargetInvocationException)
        {
            return null;
        }
    }

    private static string? Compare(CultureInfo culture, CultureInfo stock)
    {
        var changes = new JsonObject { [NameKey] = stock.Name };
        var calendar = NameOf(culture.DateTimeFormat.Calendar);
        if (calendar != NameOf(stock.DateTimeFormat.Calendar))
        {
            // Setting the calendar also resets patterns and month names, which then need not be listed.
            changes[CalendarKey] = calendar;
            stock = WithCalendar(stock, calendar) ?? stock;
        }

        foreach (var (actual, expected) in PartsOf(culture).Zip(PartsOf(stock)))
        {
            if (actual.GetType() != expected.GetType()) continue;
            foreach (var setting in SettingsOf(actual))
            {
                var value = setting.GetValue(actual);
                if (!StructuralComparisons.StructuralEqualityComparer.Equals(value, setting.GetValue(expected)))
                    changes[setting.Name] = JsonSerializer.SerializeToNode(value, setting.PropertyType, Json);
            }
        }

        return changes.Count > 1 ? changes.ToJsonString(Json) : null;
    }

    private static CultureInfo? WithCalendar(CultureInfo stock, string name)
    {
        var culture = (CultureInfo)stock.Clone();
        if (name == NameOf(culture.DateTimeFormat.Calendar)) return culture;
        if (Array.Find(stock.OptionalCalendars, calendar => NameOf(calendar) == name) is not { } chosen) return null;
        culture.DateTimeFormat.Calendar = chosen;
        return culture;
    }

    private static string NameOf(Calendar calendar) =>
        calendar is GregorianCalendar gregorian ? $"{calendar.GetType().Name}/{gregorian.CalendarType}" : calendar.GetType().Name;

    private static object[] PartsOf(CultureInfo culture) =>
        [culture.DateTimeFormat.Calendar, culture.DateTimeFormat, culture.NumberFormat, culture.TextInfo];

    // FullDateTimePattern comes last, because the setters of other patterns reset it.
    private static PropertyInfo[] SettingsOf(object part) => SettingsByType.GetOrAdd(part.GetType(), static type =>
    [
        .. type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(static property => property is { SetMethod.IsPublic: true, Name: not CalendarKey })
            .OrderBy(static property => property.Name == nameof(DateTimeFormatInfo.FullDateTimePattern))
            .ThenBy(static property => property.Name, StringComparer.Ordinal),
    ]);
}
