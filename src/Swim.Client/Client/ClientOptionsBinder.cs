using System.Globalization;
using Microsoft.Extensions.Configuration;
using Swim.Client.Hosting.Settings;
using Swim.Client.Syntax;

namespace Swim.Client;

/// <summary>
/// Binds a configuration section to <see cref="SwimClientOptions"/> for <c>AddSwimClient</c>. It uses a table of setting names instead of
/// reflection, so that applications can be trimmed.
/// </summary>
internal static class ClientOptionsBinder
{
    /// <summary>Applies one setting. Returns null, or an error text that continues a sentence after the setting's path.</summary>
    private delegate string? SettingBinder(IConfigurationSection entry, SwimClientOptions options);

    private static readonly Dictionary<string, SettingBinder> BindersByName = new(StringComparer.OrdinalIgnoreCase)
    {
        [nameof(SwimClientOptions.Servers)] = BindServers,
        [nameof(SwimClientOptions.CallTimeout)] = DurationBinder(static (options, time) => options.CallTimeout = time),
        [nameof(SwimClientOptions.ServerTimeout)] = DurationBinder(static (options, time) => options.ServerTimeout = time),
        [nameof(SwimClientOptions.RoundsMax)] = BindRoundsMax,
        [nameof(SwimClientOptions.FollowPatience)] = DurationBinder(static (options, time) => options.FollowPatience = time),
        [nameof(SwimClientOptions.Token)] = TextBinder(static (options, text) => options.Token = text),
        [nameof(SwimClientOptions.TokenFile)] = TextBinder(static (options, text) => options.TokenFile = text),
    };

    // The client's settings can be directly below `Swim`, beside these sections.
    private static readonly string[] OtherSections = ["Node", "Worker", "Outbox", "Hangfire"];

    public static IEnumerable<string> Keys => BindersByName.Keys;

    /// <summary>
    /// Returns true if a setting, whose key must be one of <see cref="Keys"/>, would change an option that still has its default value.
    /// </summary>
    public static bool WouldChangeDefault(IConfigurationSection entry, SwimClientOptions options)
    {
        var defaults = new SwimClientOptions();
        if (entry.HasKey(nameof(options.Token), nameof(options.TokenFile)))
            return options is { Token: null, TokenFile: null, TokenProvider: null };
        var applied = new SwimClientOptions();
        var isValid = BindersByName[entry.Key](entry, applied) is null;
        var property = Array.Find(typeof(SwimClientOptions).GetProperties(), property => entry.HasKey(property.Name))!;
        return IsDefault(options) && !(isValid && IsDefault(applied));

        bool IsDefault(SwimClientOptions other) => entry.HasKey(nameof(options.Servers))
            ? other.Servers.SequenceEqual(defaults.Servers)
            : Equals(property.GetValue(other), property.GetValue(defaults));
    }

    // `TimeSpan.TryParse` is used only for text with a colon, such as 00:05 for five minutes. It would read a bare number as days.
    public static bool TryReadDuration(string text, out TimeSpan time) => DurationReader.TryRead(text, out time)
        || (text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out time));

    /// <summary>Applies every valid setting. Returns an error message for each other setting, with its full configuration path.</summary>
    public static IReadOnlyList<string> Apply(IConfiguration section, SwimClientOptions options)
    {
        var errors = new List<string>();
        var isShared = section is IConfigurationSection { Path: var path } && path.Equals("Swim", StringComparison.OrdinalIgnoreCase);
        foreach (var entry in section.SetChildren().Where(entry => !(isShared && entry.HasKey(OtherSections))))
        {
            var error = BindersByName.TryGetValue(entry.Key, out var bind) ? bind(entry, options)
                : entry.HasKey("BackoffMin", "BackoffMax") ? "has been removed, because the client chooses its retry delays: delete it"
                : $"is not a setting of the client: use {string.Join(", ", BindersByName.Keys)}";
            if (error is not null) errors.Add($"{entry.Path} {error}.");
        }

        return errors;
    }

    private static string? BindServers(IConfigurationSection entry, SwimClientOptions options)
    {
        var text = entry.Value ?? string.Join(',', entry.GetChildren().Select(static server => server.Value));
        if (!ServerAddress.TryParseList(text, out var servers, out var invalid))
            return $"has '{invalid}', which is not an address: write HOST or HOST:PORT";
        options.Servers = servers;
        return null;
    }

    private static SettingBinder DurationBinder(Action<SwimClientOptions, TimeSpan> set) => (entry, options) =>
    {
        if (!TryReadDuration(entry.Value ?? "", out var time))
            return $"is '{entry.Value}', which is not a duration: write 5s or 00:00:05 for five seconds, 250ms for a quarter of a second";
        set(options, time);
        return null;
    };

    private static string? BindRoundsMax(IConfigurationSection entry, SwimClientOptions options)
    {
        if (!int.TryParse(entry.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count))
            return $"is '{entry.Value}', which is not a number: write 1 or more";
        options.RoundsMax = count;
        return null;
    }

    private static SettingBinder TextBinder(Action<SwimClientOptions, string?> set) => (entry, options) =>
    {
        set(options, entry.Value?.Trim());
        return entry.Value is null ? "is a section: write one text" : null;
    };
}
