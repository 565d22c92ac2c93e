using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Security;
using Swim.Core.Workflows.Documents;
using Swim.Node.Configuration;
using static Swim.Node.Configuration.SettingNames;

namespace Swim.Node.Embedding;

/// <summary>
/// Builds the options of a node in an application from the application's code and configuration. It uses the same table of settings as
/// <c>swim node</c>.
/// </summary>
internal static class EmbeddedSettings
{
    private static readonly TimeSpan OverlapTime = TimeSpan.FromMinutes(2);

    // IIS and App Service set these, and start a new process before they stop the old one.
    private static readonly string[] OverlapVariables = ["APP_POOL_ID", "ASPNETCORE_IIS_PHYSICAL_PATH", "WEBSITE_INSTANCE_ID"];

    /// <summary>
    /// Returns the options, or throws an <see cref="OptionsValidationException"/> that lists all errors, including those that
    /// <paramref name="validate"/> finds.
    /// </summary>
    public static NodeOptions Read(
        SwimNodeOptions code, IConfiguration configuration, Func<NodeOptions, IEnumerable<string>> validate,
        DiscoveryOptions? discovery = null, ReservedPools? reserved = null)
    {
        var (options, faults) = (new NodeOptions { Discovery = discovery }, UnknownKeys(configuration).ToList());
        if (OverlapVariables.Any(name => !string.IsNullOrEmpty(configuration[name]))) options = options with { LockWait = OverlapTime };
        foreach (var setting in NodeSettings.All)
        {
            var (source, text) = Sources(setting, code, configuration).FirstOrDefault(static given => given.Text is not null);
            if (text is null) options = FollowGrpcPort(setting, options);
            else if (setting.Apply(options, text, out var fault) is { } applied) options = applied;
            else faults.Add($"{source} '{text}' {fault}");
        }

        options = code.Node?.Invoke(options) ?? options;
        if (reserved is not null) options = RequiredTls.Apply(options, reserved, faults);
        faults.AddRange(validate(options));
        return faults.Count == 0
            ? options
            : throw new OptionsValidationException(SwimWorkerRegistration.Name, typeof(SwimNodeOptions), faults.Select(InPlaceOfFlags));
    }

    // Returns the sources of a setting in order of precedence. The first source that has a value wins.
    private static IEnumerable<(string Source, string? Text)> Sources(
        NodeSetting setting, SwimNodeOptions code, IConfiguration configuration)
    {
        yield return (KeyOf(setting), InCode(setting, code));
        yield return InSection(configuration.GetSection($"{Section}:{KeyOf(setting)}"));
        yield return (setting.Variable, NodeSettings.VariableOf(setting, name => configuration[name]));
        if (setting.Name == "seeds") yield return InSection(configuration.GetSection($"ConnectionStrings:{SwimWorkerRegistration.Name}"));
    }

    private static (string, string?) InSection(IConfigurationSection section)
    {
        var text = SettingText.Clean(section.Value ?? string.Join(',', section.GetChildren().Select(static item => item.Value)));
        return (section.Path, text.Length == 0 ? null : text);
    }

    private static string? InCode(NodeSetting setting, SwimNodeOptions code) => setting.Name switch
    {
        "data" => code.Data,
        "seeds" => code.Seeds is null ? null : string.Join(',', code.Seeds),
        "initial-members" => code.InitialMembers?.ToString(CultureInfo.InvariantCulture),
        "ephemeral" => code.Ephemeral?.ToString(),
        "remove-dead-after" => TextOf(code.RemoveDeadAfter),
        "lock-wait" => TextOf(code.LockWait),
        "cluster" => code.Cluster,
        "name" => code.Name,
        "bind" => code.Bind,
        "tls" => code.Tls?.ToString(),
        "keys-file" => code.KeysFile,
        "keys" => code.Keys,
        "no-ports" => code.NoPorts?.ToString(),
        "join" => code.Join,
        "advertise" => code.Advertise,
        "grpc-port" => code.GrpcPort?.ToString(CultureInfo.InvariantCulture),
        "http-port" => code.HttpPort?.ToString(CultureInfo.InvariantCulture),
        "udp-port" => code.UdpPort?.ToString(CultureInfo.InvariantCulture),
        _ => null,
    };

    private static string? TextOf(TimeSpan? time) =>
        time is null ? null : string.Create(CultureInfo.InvariantCulture, $"{(long)time.Value.TotalMilliseconds}ms");

    // The HTTP and UDP ports follow the gRPC port by default, so that a second instance on the same machine needs one setting instead of
    // three.
    private static NodeOptions FollowGrpcPort(NodeSetting setting, NodeOptions options) => setting.Name switch
    {
        "http-port" => options with { HttpPort = options.GrpcPort == 0 ? 0 : options.GrpcPort + 1 },
        "udp-port" => options with { UdpPort = options.GrpcPort == 0 ? 0 : options.GrpcPort + 2 },
        _ => options,
    };

    private static IEnumerable<string> UnknownKeys(IConfiguration configuration)
    {
        var keys = NodeSettings.All.Select(KeyOf).ToList();
        return configuration.GetSection(Section).GetChildren().Where(given => !keys.Contains(given.Key, StringComparer.OrdinalIgnoreCase))
            .Select(given => $"{given.Path} is not a setting of the node.{NearestName.Suggest(given.Key, keys)}");
    }
}
