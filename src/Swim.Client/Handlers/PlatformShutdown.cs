using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Swim.Client.Handlers;

/// <summary>
/// Shortens the default <c>DrainTimeout</c> on hosting platforms that would kill the process before its graceful shutdown is complete. It
/// detects IIS and Azure App Service by their environment variables.
/// </summary>
internal sealed class PlatformShutdown(IConfiguration? configuration = null) : IPostConfigureOptions<SwimWorkerOptions>
{
    private const int IisSeconds = 10, AppServiceSeconds = 5, AppServiceSecondsMax = 120;

    // One second each for the web server to stop, for cancelled handlers to return, and for the node to notify its peers.
    private static readonly TimeSpan Reserve = TimeSpan.FromSeconds(3);

    // This includes App Service on Windows.
    private bool IsIis => IsSet("APP_POOL_ID") || IsSet("ASPNETCORE_IIS_PHYSICAL_PATH");

    public static TimeSpan LongestDrainWithin(TimeSpan limit) => limit > Reserve ? limit - Reserve : TimeSpan.Zero;

    public void PostConfigure(string? name, SwimWorkerOptions options)
    {
        var hasDefaultDrain = options.DrainTimeout == SwimWorkerOptions.DefaultDrainTimeout;
        options.IsStopTimeoutAssumed = options.PlatformStopTimeout is null && IsIis;
        options.PlatformStopTimeout ??= Detect(hasDefaultDrain);
        if (hasDefaultDrain && options.PlatformStopTimeout is { } limit && LongestDrainWithin(limit) < options.DrainTimeout)
            options.DrainTimeout = LongestDrainWithin(limit);
    }

    private TimeSpan? Detect(bool hasDefaultDrain)
    {
        // IIS doesn't reveal its limit. If the application has changed `DrainTimeout`, that limit has probably been changed too, so none is
        // assumed.
        if (IsIis) return hasDefaultDrain ? TimeSpan.FromSeconds(IisSeconds) : null;
        if (!IsSet("WEBSITE_INSTANCE_ID")) return null;
        return int.TryParse(configuration?["WEBSITES_CONTAINER_STOP_TIME_LIMIT"], CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(Math.Clamp(seconds, 1, AppServiceSecondsMax))
            : TimeSpan.FromSeconds(AppServiceSeconds);
    }

    private bool IsSet(string variable) => !string.IsNullOrEmpty(configuration?[variable]);
}
