using System.Reflection;
using System.Text.Json;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using Swim.Cli.Output;
using Swim.Client;
using Swim.Node.Mcp;

namespace Swim.Cli.Mcp;

/// <summary>
/// Serves <see cref="ClusterTools"/> to one MCP client over standard input and output, until the client closes the input.
/// </summary>
internal static class StdioServer
{
    private const string Instructions = """
        Swim Orchestrator runs workflows. A workflow is a YAML or JSON document such as:
        name: greet
        tasks:
          - { id: text, tool: "builtin:concat", arguments: { values: ["Hello, ", "$INPUT.name"] } }
          - { id: show, tool: "builtin:echo", arguments: { value: "$OUTPUT[text]" } }
        Tasks run in parallel, unless one uses the $OUTPUT of another or lists it in depends_on. A task can also have timeout_ms and
        retry: { max_attempts }. list_workers shows further tools, which are named POOL:TASK.
        """;

    public static async Task<int> RunAsync(CommandRun run, string @namespace, bool maySubmit, CancellationToken cancel)
    {
        var options = new McpServerOptions
        {
            ServerInfo = new Implementation { Name = "swim", Version = BuildInfo.Version },
            ServerInstructions = Instructions,
            ToolCollection = [.. ToolsOf(new ClusterTools(run.Client, @namespace), maySubmit)],
        };
        options.Filters.Request.CallToolFilters.Add(WithErrors);
        var tooLarge = $"swim mcp: a request of more than {McpTooLargeException.BytesMax} bytes was dropped.";
        var requests = new McpLineStream(run.Terminal.In(), _ => run.Terminal.Error.WriteLine(tooLarge));
        var server = McpServer.Create(new StreamServerTransport(requests, run.Terminal.OutBytes()), options);
        await using (server.ConfigureAwait(false)) await server.RunAsync(cancel).ConfigureAwait(false);
        return ExitCode.Ok;
    }

    private static IEnumerable<McpServerTool> ToolsOf(ClusterTools tools, bool maySubmit) =>
        from method in typeof(ClusterTools).GetMethods()
        where method.GetCustomAttribute<McpServerToolAttribute>() is { } tool && (tool.ReadOnly || maySubmit)
        select McpServerTool.Create(method, tools);

    // The SDK would replace the exception with a generic message, from which the caller couldn't correct its request.
    private static McpRequestHandler<CallToolRequestParams, CallToolResult> WithErrors(
        McpRequestHandler<CallToolRequestParams, CallToolResult> next) => async (request, cancel) =>
    {
        try
        {
            return await next(request, cancel).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is SwimException or BadInputException or ArgumentException or JsonException)
        {
            var text = exception is SwimException failure ? JsonText.Of(failure) : JsonText.Error("INVALID_ARGUMENT", exception.Message);
            return new CallToolResult { IsError = true, Content = [new TextContentBlock { Text = text }] };
        }
    };
}
