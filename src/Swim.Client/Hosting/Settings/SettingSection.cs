using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace Swim.Client.Hosting.Settings;

/// <summary>A section below <c>Swim</c> in the application's configuration. A package registers one for each kind of its options.</summary>
/// <param name="Name">The section's key, such as <c>Node</c>.</param>
/// <param name="Keys">The names of its settings.</param>
/// <param name="IsInEffect">Returns true if the application has bound a setting to the options, or copied its value.</param>
internal sealed record SettingSection(string Name, IReadOnlyList<string> Keys, Func<IConfigurationSection, bool> IsInEffect)
{
    /// <summary>Describes options that are set in code.</summary>
    public static SettingSection Of<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(
        string name, T options) =>
        new(name, [.. typeof(T).GetProperties().Select(static property => property.Name)], setting => HasValue(options, setting));

    /// <summary>Returns true if the options have a property with the setting's name and value.</summary>
    public static bool HasValue<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(
        T options, IConfigurationSection setting) =>
        typeof(T).GetProperties().Any(property => setting.HasKey(property.Name) && Matches(setting, property.GetValue(options)));

    // A value of any other type can't be compared, and gets the benefit of the doubt.
    private static bool Matches(IConfigurationSection setting, object? value) => value switch
    {
        null => false,
        TimeSpan time => ClientOptionsBinder.TryReadDuration(setting.Value ?? "", out var parsed) && parsed == time,
        string or bool or int or long or Enum =>
            string.Equals(setting.Value?.Trim(), Convert.ToString(value, CultureInfo.InvariantCulture), StringComparison.OrdinalIgnoreCase),
        IEnumerable<string> items => items.Any(),
        SwimPools pools => setting.SetChildren().Any(pool => pools.SlotsOf(pool.Key) is not null),
        _ => true,
    };
}

/// <summary>The path of a configuration section that the application has passed to <c>AddSwimClient</c>.</summary>
internal sealed record BoundClientSection(string Path);
