using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Cli.Security;
using Swim.Node;
using Swim.Node.Configuration;

namespace Swim.Cli.Dev;

/// <summary>Formats the message that <c>swim dev</c> prints when all nodes are ready.</summary>
internal static class DevText
{
    /// <summary>
    /// The environment variable with the command to show in examples instead of <c>swim</c>. <c>scripts/swim.sh</c> sets it.
    /// </summary>
    public const string CommandVariable = "SWIM_COMMAND";

    private const string Hello =
        """{name: hello, tasks: [{id: greet, tool: "builtin:echo", arguments: {value: "Hello from every node"}}], output: "$OUTPUT[greet]"}""";

    // On Windows, the commands are for PowerShell.
    private static string SetVariable => OperatingSystem.IsWindows() ? "$env:" : "export ";

    /// <summary>Returns the addresses and an example command as text.</summary>
    public static string Ready(
        IReadOnlyList<NodeHost> nodes, DevDirectory directory, TimeSpan startupTime, Func<string, string?> environment)
    {
        var lines = new List<string>
        {
            string.Create(CultureInfo.InvariantCulture,
                $"ready: {nodes.Count} {(nodes.Count == 1 ? "node" : "nodes")} after {startupTime.TotalSeconds:0.0} s, ")
                + $"data in {directory.Path}{(directory.IsTemporary ? " (deleted on exit)" : "")}",
        };
        lines.AddRange(nodes.Select(static node => $"  {node.Name,-4} grpc {Address(node.GrpcPort),-16} http {Address(node.HttpPort)}"));
        lines.Add($"in a browser: {DashboardUrl(nodes[0])}");
        if (nodes[0].Parts.Security is not null) lines.Add($"to be admin: {SetVariable}SWIM_DATA='{directory.DataDirectoryOf(0)}'");
        else if (new LocalKeys(null, environment) is { RequireTls: true } keys)
            lines.Add($"swim requires TLS here, because of {keys.Source}. Run it elsewhere, or with {LocalKeys.TlsVariable}=off.");
        lines.Add($"try: {FirstCommand(nodes, SettingText.Variable(environment, CommandVariable) ?? "swim")}");
        lines.Add("Ctrl-C stops the cluster.");
        return string.Join(Environment.NewLine, lines);
    }

    /// <summary>Returns the addresses as one line of JSON.</summary>
    public static string ReadyJson(IReadOnlyList<NodeHost> nodes, DevDirectory directory, TimeSpan startupTime) => new JsonObject
    {
        ["ready"] = true,
        ["ready_ms"] = (long)startupTime.TotalMilliseconds,
        ["data"] = directory.Path,
        ["temporary"] = directory.IsTemporary,
        ["page"] = DashboardUrl(nodes[0]),
        ["nodes"] = new JsonArray([.. nodes.Select(static node => (JsonNode)new JsonObject
        {
            ["name"] = node.Name,
            ["grpc"] = Address(node.GrpcPort),
            ["http"] = Address(node.HttpPort),
            ["udp"] = Address(node.UdpPort),
        })]),
    }.ToJsonString(new JsonSerializerOptions());

    private static string DashboardUrl(NodeHost node) => $"{(node.Parts.Security is null ? "http" : "https")}://{Address(node.HttpPort)}/";

    // The example connects to the last node, to show that any node accepts workflows.
    private static string FirstCommand(IReadOnlyList<NodeHost> nodes, string command) =>
        $"echo '{Hello}' | {command} run - -s {Address(nodes[^1].GrpcPort)}";

    private static string Address(int port) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}");
}
