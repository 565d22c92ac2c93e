using System.Globalization;
using Microsoft.Extensions.Configuration;
using Swim.Client.Syntax;

namespace Swim.Client;

/// <summary>
/// Binds a configuration section to <see cref="SwimClientOptions"/> for <c>AddSwimClient</c>. It uses a table of setting names instead of
/// reflection, so that applications can be trimmed.
/// </summary>
internal static class ClientSettings
{
    /// <summary>Applies one setting. Returns null, or an error text that continues a sentence after the setting's path.</summary>
    private delegate string? Setting(IConfigurationSection given, SwimClientOptions options);

    private static readonly Dictionary<string, Setting> Settings = new(StringComparer.OrdinalIgnoreCase)
    {
        [nameof(SwimClientOptions.Servers)] = Servers,
        [nameof(SwimClientOptions.CallTimeout)] = Time(static (options, time) => options.CallTimeout = time),
        [nameof(SwimClientOptions.ServerTimeout)] = Time(static (options, time) => options.ServerTimeout = time),
        [nameof(SwimClientOptions.RoundsMax)] = Count,
        [nameof(SwimClientOptions.BackoffMin)] = Time(static (options, time) => options.BackoffMin = time),
        [nameof(SwimClientOptions.BackoffMax)] = Time(static (options, time) => options.BackoffMax = time),
        [nameof(SwimClientOptions.FollowPatience)] = Time(static (options, time) => options.FollowPatience = time),
        [nameof(SwimClientOptions.Token)] = Text(static (options, text) => options.Token = text),
        [nameof(SwimClientOptions.TokenFile)] = Text(static (options, text) => options.TokenFile = text),
    };

    /// <summary>Applies every valid setting. Returns an error message for each other setting, with its full configuration path.</summary>
    public static IReadOnlyList<string> Apply(IConfiguration section, SwimClientOptions options)
    {
        var faults = new List<string>();
        // An empty setting counts as absent, because that is how environment variables are cleared.
        foreach (var given in section.GetChildren().Where(static given => !string.IsNullOrWhiteSpace(given.Value) || given.GetChildren().Any()))
        {
            var fault = Settings.TryGetValue(given.Key, out var setting)
                ? setting(given, options)
                : $"is not a setting of the client: use {string.Join(", ", Settings.Keys)}";
            if (fault is not null) faults.Add($"{given.Path} {fault}.");
        }

        return faults;
    }

    private static string? Servers(IConfigurationSection given, SwimClientOptions options)
    {
        var text = given.Value ?? string.Join(',', given.GetChildren().Select(static server => server.Value));
        if (!ServerAddress.TryParseList(text, out var servers, out var faulty)) return $"has '{faulty}', which is not an address: write HOST or HOST:PORT";
        options.Servers = servers;
        return null;
    }

    private static Setting Time(Action<SwimClientOptions, TimeSpan> set) => (given, options) =>
    {
        // `TimeSpan.TryParse` is used only for text with a colon, such as 00:05 for five minutes. It would read a bare number as days.
        var text = given.Value ?? "";
        if (!DurationReader.TryRead(text, out var time) && (!text.Contains(':', StringComparison.Ordinal) || !TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out time)))
            return $"is '{given.Value}', which is not a duration: write 5s or 00:00:05 for five seconds, 250ms for a quarter of a second";
        set(options, time);
        return null;
    };

    private static string? Count(IConfigurationSection given, SwimClientOptions options)
    {
        if (!int.TryParse(given.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count)) return $"is '{given.Value}', which is not a number: write 1 or more";
        options.RoundsMax = count;
        return null;
    }

    private static Setting Text(Action<SwimClientOptions, string?> set) => (given, options) =>
    {
        set(options, given.Value?.Trim());
        return given.Value is null ? "is a section: write one text" : null;
    };
}
