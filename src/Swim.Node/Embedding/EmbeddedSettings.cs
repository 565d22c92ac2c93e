using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Hosting.Settings;
using Swim.Client.Security;
using Swim.Core.Workflows;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using static Swim.Node.Configuration.SettingNames;

namespace Swim.Node.Embedding;

/// <summary>
/// Builds the options of a node in an application from the application's code and configuration. It uses the same table of settings as
/// <c>swim node</c>.
/// </summary>
internal static class EmbeddedSettings
{
    private static readonly TimeSpan OverlapLockWait = TimeSpan.FromMinutes(2);

    // IIS and App Service set these, and start a new process before they stop the old one.
    private static readonly string[] OverlapVariables = ["APP_POOL_ID", "ASPNETCORE_IIS_PHYSICAL_PATH", "WEBSITE_INSTANCE_ID"];

    /// <summary>
    /// Returns the options, or throws an <see cref="OptionsValidationException"/> that lists all errors, including those that
    /// <paramref name="validate"/> finds.
    /// </summary>
    public static NodeOptions Read(
        SwimNodeOptions codeOptions, IConfiguration configuration, Func<NodeOptions, IEnumerable<string>> validate,
        DiscoveryOptions? discovery = null, ReservedPools? reserved = null, bool isDevelopment = false)
    {
        var options = new NodeOptions { Discovery = discovery, AllowUnsafeStorage = isDevelopment };
        var errors = UnknownKeys(configuration).ToList();
        errors.AddRange(RemovedSettings.FindVariables(name => configuration[name]));
        if (OverlapVariables.Any(name => !string.IsNullOrEmpty(configuration[name]))) options = options with { LockWait = OverlapLockWait };
        if (codeOptions.DefaultGrpcPort is { } port) options = options with { GrpcPort = port };
        var isAddressConfigured = false;
        foreach (var setting in NodeSettings.All)
        {
            var (source, text) = Sources(setting, codeOptions, configuration).FirstOrDefault(static entry => entry.Text is not null);
            isAddressConfigured |= text is not null && setting.Name is "grpc-port" or "http-port" or "udp-port" or "bind" or "advertise";
            if (text is null) options = DeriveFromGrpcPort(setting, options);
            else if (QuotedText.IsQuoted(text)) errors.Add($"{source} {QuotedText.Error}");
            else if (setting.Apply(options, text, out var error) is { } applied) options = applied;
            else errors.Add($"{source} '{text}' {error}");
        }

        var address = AddressOf(options);
        options = codeOptions.Node?.Invoke(options) ?? options;
        options = RequiredTls.Apply(options, isAddressConfigured || AddressOf(options) != address, reserved, errors);
        errors.AddRange(validate(options));
        return errors.Count == 0 ? options : throw Rejection(errors);
    }

    /// <summary>
    /// Throws if the node would start a new directory in the application's folder, which the next deployment may not use. Call this only
    /// outside Development, and only when the node starts: a tool that just builds the application's services needs no directory.
    /// </summary>
    public static void RequireDataDirectory(NodeOptions options)
    {
        if (options.IsDataDirectorySpecified || options.Ephemeral || StoredNode.ExistsIn(options.DataDirectory)) return;
        throw Rejection(
        [
            $"{SettingNames.Section}:Data is required outside the Development environment, because a deployment to another folder would lose the jobs "
            + $"in '{Path.GetFullPath(options.DataDirectory)}'. Set it to a directory that deployments keep, such as /var/lib/shop/swim. "
            + "If an earlier release has a swim-data folder, move that folder there.",
        ]);
    }

    /// <summary>Lists the node's settings, so that a warning about a misplaced key can suggest one of them.</summary>
    public static SettingSection DescribeSection() => new("Node", [.. NodeSettings.All.Select(KeyOf)], static _ => true);

    public static OptionsValidationException Rejection(IEnumerable<string> errors) =>
        new(SwimWorkerRegistration.Name, typeof(SwimNodeOptions), errors.Select(ReplaceFlags));

    private static (int, int, int, string, string?) AddressOf(NodeOptions options) =>
        (options.GrpcPort, options.HttpPort, options.UdpPort, options.Bind, options.Advertise);

    // Returns the sources of a setting in order of precedence. The first source that has a value wins.
    private static IEnumerable<(string Source, string? Text)> Sources(
        NodeSetting setting, SwimNodeOptions codeOptions, IConfiguration configuration)
    {
        yield return (KeyOf(setting), ReadFromCode(setting, codeOptions));
        yield return ReadFromSection(configuration.GetSection($"{SettingNames.Section}:{KeyOf(setting)}"));
        yield return (setting.Variable, NodeSettings.VariableOf(setting, name => configuration[name]));
        if (setting.Name == "seeds")
            yield return ReadFromSection(configuration.GetSection($"ConnectionStrings:{SwimWorkerRegistration.Name}"));
    }

    private static (string, string?) ReadFromSection(IConfigurationSection section)
    {
        var text = (section.Value ?? string.Join(',', section.GetChildren().Select(static item => item.Value))).Trim();
        return (section.Path, text.Length == 0 ? null : text);
    }

    private static string? ReadFromCode(NodeSetting setting, SwimNodeOptions codeOptions) => setting.Name switch
    {
        "data" => codeOptions.Data,
        "seeds" => codeOptions.Seeds is null ? null : string.Join(',', codeOptions.Seeds),
        "initial-members" => codeOptions.InitialMembers?.ToString(CultureInfo.InvariantCulture),
        "ephemeral" => codeOptions.Ephemeral?.ToString(),
        "remove-dead-after" => TextOf(codeOptions.RemoveDeadAfter),
        "lock-wait" => TextOf(codeOptions.LockWait),
        "cluster" => codeOptions.Cluster,
        "name" => codeOptions.Name,
        "bind" => codeOptions.Bind,
        "tls" => codeOptions.Tls?.ToString(),
        "keys-file" => codeOptions.KeysFile,
        "keys" => codeOptions.Keys,
        "no-ports" => codeOptions.NoPorts?.ToString(),
        "join" => codeOptions.Join,
        "advertise" => codeOptions.Advertise,
        "grpc-port" => codeOptions.GrpcPort?.ToString(CultureInfo.InvariantCulture),
        "http-port" => codeOptions.HttpPort?.ToString(CultureInfo.InvariantCulture),
        "udp-port" => codeOptions.UdpPort?.ToString(CultureInfo.InvariantCulture),
        _ => null,
    };

    private static string? TextOf(TimeSpan? time) =>
        time is null ? null : string.Create(CultureInfo.InvariantCulture, $"{(long)time.Value.TotalMilliseconds}ms");

    // The HTTP and UDP ports follow the gRPC port by default, so that a second instance on the same machine needs one setting instead of
    // three.
    private static NodeOptions DeriveFromGrpcPort(NodeSetting setting, NodeOptions options) => setting.Name switch
    {
        "http-port" => options with { HttpPort = options.GrpcPort == 0 ? 0 : options.GrpcPort + 1 },
        "udp-port" => options with { UdpPort = options.GrpcPort == 0 ? 0 : options.GrpcPort + 2 },
        _ => options,
    };

    private static IEnumerable<string> UnknownKeys(IConfiguration configuration)
    {
        var keys = NodeSettings.All.Select(KeyOf).ToList();
        return configuration.GetSection(SettingNames.Section).GetChildren().Where(entry => !keys.Contains(entry.Key, StringComparer.OrdinalIgnoreCase))
            .Select(entry => RemovedSettings.FindKey(entry.Key, entry.Path)
                ?? $"{entry.Path} is not a setting of the node.{NearestName.Suggest(entry.Key, keys)}");
    }
}
