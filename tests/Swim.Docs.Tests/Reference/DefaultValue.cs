using System.Collections;
using System.Globalization;
using System.Text.Json;

namespace Swim.Docs.Tests.Reference;

/// <summary>Formats the default value of an option as a user would write it.</summary>
internal static class DefaultValue
{
    public const string None = "None";

    private static readonly (string Name, TimeSpan Length)[] Units =
    [
        ("d", TimeSpan.FromDays(1)), ("h", TimeSpan.FromHours(1)), ("m", TimeSpan.FromMinutes(1)), ("s", TimeSpan.FromSeconds(1)),
        ("ms", TimeSpan.FromMilliseconds(1)),
    ];

    public static string Format(string name, object? value) => value switch
    {
        // The page must not depend on the machine that generates it.
        int slots when name.EndsWith("Slots", StringComparison.Ordinal) && slots == Math.Max(16, 4 * Environment.ProcessorCount) =>
            "`16`, or 4 per core if that is more",
        JsonSerializerOptions => "Built-in",
        _ => Text(value) is { Length: > 0 } text ? $"`{text}`" : None,
    };

    public static string Text(object? value) => value switch
    {
        TimeSpan { Ticks: 0 } => "0s",
        TimeSpan { TotalHours: 24 } => "24h",
        TimeSpan time when Array.Find(Units, unit => time.Ticks % unit.Length.Ticks == 0) is { Name: not null } unit =>
            $"{time.Ticks / unit.Length.Ticks}{unit.Name}",
        bool or Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString()!),
        DateTimeOffset time => time.ToString("u", CultureInfo.InvariantCulture),
        IEnumerable items and not string => string.Join(',', items.Cast<object>()),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };
}
