using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client.Handlers;

namespace Swim.Client.Hosting.Settings;

/// <summary>Names a registration that a worker has ignored, because it applies only to a node.</summary>
internal sealed record IgnoredNodeRegistration(string Name);

/// <summary>
/// Warns at startup about the settings of an embedded node in an application that is a worker. It logs no values, because one may be a key.
/// </summary>
internal sealed partial class NodeSettingWarnings(
    IEnumerable<IgnoredNodeRegistration> registrations, ILoggerFactory loggers, IConfiguration? configuration = null,
    ILocalNodes? testCluster = null) : IHostedService
{
    // Other variables with this prefix may belong to the client, or to a Kubernetes service that is named swim.
    private static readonly string[] Variables =
    [
        "SWIM_DATA", "SWIM_CLUSTER", "SWIM_SEEDS", "SWIM_JOIN", "SWIM_TLS", "SWIM_KEYS", "SWIM_KEYS_FILE", "SWIM_BIND", "SWIM_ADVERTISE",
        "SWIM_GRPC_PORT", "SWIM_HTTP_PORT", "SWIM_UDP_PORT", "SWIM_EPHEMERAL", "SWIM_INITIAL_MEMBERS", "SWIM_RETENTION",
    ];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        // A process of an elastic pool inherits the settings of its node.
        if (testCluster is not null || PoolVariables.Read(PoolVariables.Node) is not null) return Task.CompletedTask;
        var settings = configuration?.GetSection("Swim:Node").GetChildren().Concat(Variables.Select(configuration.GetSection)) ?? [];
        var names = settings.Where(SettingExtensions.IsSet).Select(static setting => setting.Path)
            .Union(registrations.Select(static registration => registration.Name)).ToList();
        if (names.Count > 0) SettingsIgnored(loggers.CreateLogger("Swim.Settings"), string.Join(", ", names));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// A worker has settings that apply only to a node. Remove them, or
    /// <see href="docs/operations/without-a-disk.md#connect-to-the-cluster">move them to the nodes</see>.
    /// </summary>
    [LoggerMessage(2170, LogLevel.Warning,
        "This application is a worker and has no node, so these settings have no effect: {Settings}. Remove them, or move them to the "
        + "nodes. A worker takes the nodes' addresses from the connection string 'swim', and its token from SWIM_TOKEN")]
    private static partial void SettingsIgnored(ILogger logger, string settings);
}
