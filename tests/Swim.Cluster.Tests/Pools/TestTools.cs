using System.Diagnostics;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace Swim.Cluster.Tests.Pools;

/// <summary>The tools of the tests' MCP server.</summary>
internal sealed class TestTools
{
    private readonly TaskCompletionSource _cancelled = new();

    [McpServerTool(UseStructuredContent = true)]
    public static Total Add(int a, int b) => new(a + b);

    [McpServerTool]
    public static int Id() => Environment.ProcessId;

    [McpServerTool]
    public static string Variable(string name) => Environment.GetEnvironmentVariable(name) ?? "not set";

    [McpServerTool]
    public static ImageContentBlock Picture() => ImageContentBlock.FromBytes("abc"u8.ToArray(), "image/png");

    [McpServerTool]
    public static string Large(int mib = 3) => new('x', mib << 20);

    [McpServerTool]
    public static void Refuse() => throw new McpException("Out of paper.");

    [McpServerTool]
    public static void Crash() => Process.GetCurrentProcess().Kill();

    [McpServerTool]
    public static void Freeze() => Process.Start("sh", ["-c", $"kill -STOP {Environment.ProcessId}"]).WaitForExit();

    [McpServerTool]
    public static void Learn(McpServer server) =>
        server.ServerOptions.ToolCollection!.Add(McpServerTool.Create(static () => "new", new() { Name = "learnt" }));

    [McpServerTool]
    public async Task Wait(IProgress<ProgressNotificationValue> progress, CancellationToken stop)
    {
        progress.Report(new() { Progress = 1, Total = 4, Message = "waiting" });
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _cancelled.TrySetResult();
    }

    [McpServerTool]
    public Task UntilCancelled() => _cancelled.Task;

    public sealed record Total(int Sum);
}
