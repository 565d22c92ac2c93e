using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Swim.Client.Handlers;

/// <summary>Warns at startup if the hosting platform would kill the process before its running attempts have drained.</summary>
internal sealed partial class DrainTimeoutWarning(IOptions<SwimWorkerOptions> options, ILoggerFactory loggers) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        var worker = options.Value;
        if (worker.PlatformStopTimeout is { } limit && worker.DrainTimeout > PlatformShutdown.LongestDrainWithin(limit))
            DrainTooLong(loggers.CreateLogger("Swim.Worker"), limit, worker.DrainTimeout);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// <c>DrainTimeout</c> doesn't fit the <see href="docs/operations/hosts.md#allow-time-for-graceful-shutdown">platform's stop
    /// timeout</see>. Change one of them.
    /// </summary>
    [LoggerMessage(2136, LogLevel.Warning,
        "The hosting platform kills this process {StopTimeout} after the stop signal, which is too soon for a DrainTimeout of "
        + "{DrainTimeout}. Lower DrainTimeout, or raise the platform's limit")]
    private static partial void DrainTooLong(ILogger logger, TimeSpan stopTimeout, TimeSpan drainTimeout);
}
