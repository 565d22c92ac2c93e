using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Swim.Core.Primitives;
using Swim.Node.Configuration;

namespace Swim.Node.Observability;

/// <summary>Configures the logging of a standalone node, and creates the loggers for any node.</summary>
internal static class NodeLogging
{
    private const string Category = "Swim.Node";
    private const string TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";

    /// <summary>Sends log entries to standard error in the configured format, and to <see cref="NodeOptions.LogTo"/>.</summary>
    public static void Configure(ILoggingBuilder logging, NodeOptions options)
    {
        logging.ClearProviders();
        AddConsole(logging, options.LogFormat);
        foreach (var provider in options.LogTo) logging.AddProvider(provider);
        logging.Services.Configure<ConsoleLoggerOptions>(static console =>
        {
            console.LogToStandardErrorThreshold = LogLevel.Trace;
            // A slow reader of standard error must not block the node's loops. The logger reports how many entries it has dropped.
            console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite;
        });
        logging.SetMinimumLevel(options.LogLevel).AddFilter("Microsoft", LogLevel.Warning).AddFilter(
            "Microsoft.Extensions.Hosting", LogLevel.None)
            // A node that isn't ready yet hasn't failed, so its health checks aren't logged.
            .AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None).AddFilter("Grpc", LogLevel.Critical);
    }

    /// <summary>Creates the log for the node <paramref name="self"/>.</summary>
    public static NodeLog LogOf(ILoggerFactory loggers, NodeId self, bool isInApplication = false) =>
        new(new NodeLogger(loggers.CreateLogger(Category), self.ToString()) { UsesSettingNames = isInApplication });

    /// <summary>Creates a log for a node that hasn't read its identity yet.</summary>
    public static DeploymentLog BeforeStart(ILoggerFactory loggers) => new(new NodeLogger(loggers.CreateLogger(Category), ""));

    public static RestartLog OfRestarts(ILoggerFactory loggers, NodeId self) =>
        new(new NodeLogger(loggers.CreateLogger(Category), self.ToString()) { UsesSettingNames = true });

    private static void AddConsole(ILoggingBuilder logging, LogFormat format)
    {
        if (format == LogFormat.Json)
            logging.AddJsonConsole(static json => (json.TimestampFormat, json.UseUtcTimestamp) = (TimestampFormat, true));
        else logging.AddSimpleConsole(
            static plain => (plain.SingleLine, plain.TimestampFormat, plain.UseUtcTimestamp) = (true, TimestampFormat + " ", true));
    }
}
