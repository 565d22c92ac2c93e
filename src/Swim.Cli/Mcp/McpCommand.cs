using System.CommandLine;
using Swim.Cli.Commands;

namespace Swim.Cli.Mcp;

/// <summary>
/// Implements <c>swim mcp</c>, which exposes the cluster as a Model Context Protocol (MCP) server. This class refers to no type of the MCP
/// SDK, so that other commands don't load the SDK.
/// </summary>
internal static class McpCommand
{
    public static Command Create(CommandRunner runner)
    {
        var submit = new Option<bool>("--allow-submit") { Description = "Also offers the tools that submit and cancel workflows." };
        var namespaceOption = NamespaceOption.Create();
        var command = new Command("mcp", "Serves the cluster to an MCP client on standard input and output. Read-only by default.")
        {
            submit, namespaceOption,
        };
        command.SetAction((parsed, cancel) => runner.RunAsync(parsed, isLongRunning: true, (run, deadline) =>
            StdioServer.RunAsync(run, parsed.GetValue(namespaceOption)!, parsed.GetValue(submit), deadline), cancel));
        return command;
    }
}
