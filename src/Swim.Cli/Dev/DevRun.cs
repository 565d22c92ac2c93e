using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swim.Cli.Output;
using Swim.Core.Storage;
using Swim.Node.Configuration;

namespace Swim.Cli.Dev;

/// <summary>
/// Runs <c>swim dev</c>: starts the cluster, prints its addresses, and waits for Ctrl+C or a failure. This code is separate from
/// <c>DevCommand</c>, so that help and completion, which create every command, don't load the node's assemblies.
/// </summary>
internal static class DevRun
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);

    public static async Task<int> RunAsync(DevPlan plan, Func<bool> isJson, Terminal terminal, CancellationToken cancel)
    {
        var asJson = false;
        try
        {
            asJson = isJson();
            return await RunAsync(plan, asJson, terminal, cancel).ConfigureAwait(false);
        }
        catch (BadInputException fault)
        {
            return Report(terminal, asJson, "INVALID_ARGUMENT", fault.Message, ExitCode.BadInput);
        }
        catch (Exception failure) when (failure is DiskException or CorruptLogException or LogFormatException or IOException or SocketException or UnauthorizedAccessException)
        {
            return Report(terminal, asJson, "FAILED", failure.Message, ExitCode.Failed);
        }
    }

    private static async Task<int> RunAsync(DevPlan plan, bool asJson, Terminal terminal, CancellationToken cancel)
    {
        var begun = Stopwatch.GetTimestamp();
        var level = LevelOf(plan.LogLevel);
        // The options are validated before the directory is created, so that a rejected command leaves nothing behind.
        _ = plan.Ports(plan.NodesOver(0));
        var faults = new NodeOptions { PoolsFile = plan.PoolsFile, McpServersFile = plan.McpServersFile }.Validate().ToList();
        if (faults.Count > 0) throw new BadInputException(string.Join(' ', faults));
        using var directory = DevDirectory.Open(plan.Data);
        var nodes = plan.NodesOver(directory.NodesHeld);
        if (FreePorts.Taken(plan.Ports(nodes)) is { Count: > 0 } taken)
            throw new IOException($"in use by another program: port {string.Join(", ", taken)}. Choose another first port with --port, or 0 for any free ports.");
        try
        {
            var cluster = await DevCluster.StartAsync(plan, directory, nodes, level, cancel).ConfigureAwait(false);
            await using (cluster.ConfigureAwait(false)) return await ServeAsync(cluster, directory, begun, asJson, terminal, cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return ExitCode.Ok;
        }
    }

    private static async Task<int> ServeAsync(DevCluster cluster, DevDirectory directory, long begun, bool asJson, Terminal terminal, CancellationToken end)
    {
        using (var limit = CancellationTokenSource.CreateLinkedTokenSource(end))
        {
            limit.CancelAfter(ReadyTimeout);
            try
            {
                await cluster.UntilReadyAsync(limit.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!end.IsCancellationRequested)
            {
                return Report(terminal, asJson, "FAILED", $"The nodes are not ready after {ReadyTimeout.TotalSeconds:0} s. Try again with --log-level information to see why.", ExitCode.Failed);
            }
        }

        var took = Stopwatch.GetElapsedTime(begun);
        var text = asJson ? DevText.ReadyJson(cluster.Nodes, directory, took) : DevText.Ready(cluster.Nodes, directory, took, terminal.Environment);
        await terminal.Out.WriteLineAsync(text).ConfigureAwait(false);
        await terminal.Out.FlushAsync(end).ConfigureAwait(false);
        var fault = await cluster.FaultAsync().WaitAsync(end).ConfigureAwait(false);
        return Report(terminal, asJson, "FAILED", $"stopped by an error: {fault.Message}", ExitCode.Failed);
    }

    private static LogLevel LevelOf(string text) =>
        SettingText.TryReadLevel(text, out var level) && !char.IsAsciiDigit(text[0])
            ? level
            : throw new BadInputException($"--log-level '{text}' is not a level: use trace, debug, information, warning, error, critical or none.");

    private static int Report(Terminal terminal, bool asJson, string code, string message, int exit)
    {
        terminal.Error.WriteLine(asJson ? JsonText.Error(code, message) : $"swim dev: {message}");
        return exit;
    }
}
