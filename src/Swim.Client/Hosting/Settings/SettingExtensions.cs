using Microsoft.Extensions.Configuration;

namespace Swim.Client.Hosting.Settings;

/// <summary>Reads configuration as Swim does: keys ignore case, and an empty setting is absent, since that clears a variable.</summary>
internal static class SettingExtensions
{
    public static bool IsSet(this IConfigurationSection setting) =>
        !string.IsNullOrWhiteSpace(setting.Value) || setting.GetChildren().Any(IsSet);

    public static IEnumerable<IConfigurationSection> SetChildren(this IConfiguration section) => section.GetChildren().Where(IsSet);

    public static bool HasKey(this IConfigurationSection setting, params IEnumerable<string> keys) =>
        keys.Contains(setting.Key, StringComparer.OrdinalIgnoreCase);
}
