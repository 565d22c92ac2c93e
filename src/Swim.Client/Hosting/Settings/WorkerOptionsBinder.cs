using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Swim.Client.Syntax;

namespace Swim.Client.Hosting.Settings;

/// <summary>
/// Binds the <c>Swim:Worker</c> section to <see cref="SwimWorkerOptions"/>. It runs before the application's own callbacks, so that code
/// overrides configuration. <see cref="MisplacedSettings"/> reports the keys that it doesn't know.
/// </summary>
internal sealed class WorkerOptionsBinder(IConfiguration? configuration = null)
    : IConfigureOptions<SwimWorkerOptions>, IPostConfigureOptions<SwimWorkerOptions>
{
    public const string Section = "Swim:Worker";

    /// <summary>Applies one value. Returns null, or says what is expected instead.</summary>
    private delegate string? ValueBinder(string text, SwimWorkerOptions options);

    private static readonly Dictionary<string, ValueBinder> BindersByName = new(StringComparer.OrdinalIgnoreCase)
    {
        [nameof(SwimWorkerOptions.Slots)] = SlotsBinder(static (options, count) => options.Slots = count),
        [nameof(SwimWorkerOptions.TotalSlots)] = SlotsBinder(static (options, count) => options.TotalSlots = count),
        [nameof(SwimWorkerOptions.Capabilities)] = BindCapabilities,
        [nameof(SwimWorkerOptions.Application)] = BindApplication,
        [nameof(SwimWorkerOptions.DrainTimeout)] = DurationBinder(static (options, time) => options.DrainTimeout = time),
        [nameof(SwimWorkerOptions.PlatformStopTimeout)] = DurationBinder(static (options, time) => options.PlatformStopTimeout = time),
        [nameof(SwimWorkerOptions.HealthFailureStatus)] = BindHealthFailureStatus,
    };

    /// <summary>Gets the keys that the section can have.</summary>
    public static IReadOnlyList<string> Keys { get; } = [.. BindersByName.Keys, nameof(SwimWorkerOptions.Pools)];

    public void Configure(SwimWorkerOptions options)
    {
        foreach (var setting in configuration?.GetSection(Section).SetChildren() ?? [])
        {
            if (BindersByName.TryGetValue(setting.Key, out var bind)) Apply(setting, bind, options);
            if (!setting.HasKey(nameof(options.Pools))) continue;
            foreach (var pool in setting.SetChildren())
            {
                var slots = pool.GetSection(nameof(SwimPoolOptions.Slots));
                if (slots.IsSet()) Apply(slots, SlotsBinder((worker, count) => worker.Pools[pool.Key].Slots = count), options);
            }
        }
    }

    // An application may bind the section too, and the standard binder appends to a list.
    public void PostConfigure(string? name, SwimWorkerOptions options) => options.Capabilities = [.. options.Capabilities.Distinct()];

    // The value is tried on other options first, so that an error about its range names the key, and is reported only once.
    private static void Apply(IConfigurationSection setting, ValueBinder bind, SwimWorkerOptions options)
    {
        var (text, trial) = (TextOf(setting), new SwimWorkerOptions());
        if (QuotedText.IsQuoted(text)) options.SettingErrors.Add($"{setting.Path} {QuotedText.Error}");
        else if (bind(text, trial) is { } expected) options.SettingErrors.Add($"{setting.Path} ('{text}') must be {expected}.");
        else if (trial.Validate().FirstOrDefault() is { } error) options.SettingErrors.Add($"{setting.Path} is invalid. {error}");
        else bind(text, options);
    }

    // A list can be an array or a string with commas.
    private static string TextOf(IConfigurationSection setting) => string.IsNullOrWhiteSpace(setting.Value)
        ? string.Join(',', setting.SetChildren().Select(static item => item.Value))
        : setting.Value.Trim();

    private static ValueBinder SlotsBinder(Action<SwimWorkerOptions, int> set) => (text, options) =>
    {
        if (!int.TryParse(text, CultureInfo.InvariantCulture, out var count)) return "a number from 1 to 10000";
        set(options, count);
        return null;
    };

    private static ValueBinder DurationBinder(Action<SwimWorkerOptions, TimeSpan> set) => (text, options) =>
    {
        // Unlike the standard binder, this doesn't read 5 as five days, or 00:30 as half an hour.
        var isValid = DurationReader.TryRead(text, out var time)
            || (text.AsSpan().Count(':') == 2 && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out time));
        if (!isValid) return "a duration with a unit, such as 30s or 00:00:30";
        set(options, time);
        return null;
    };

    private static string? BindCapabilities(string text, SwimWorkerOptions options)
    {
        options.Capabilities = text.Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries);
        return options.Capabilities.Count > 0 ? null : "a list of names";
    }

    private static string? BindApplication(string text, SwimWorkerOptions options)
    {
        options.Application = text;
        return null;
    }

    private static string? BindHealthFailureStatus(string text, SwimWorkerOptions options)
    {
        if (!Enum.TryParse<HealthStatus>(text, ignoreCase: true, out var status)) return "Unhealthy, Degraded or Healthy";
        options.HealthFailureStatus = status;
        return null;
    }
}
