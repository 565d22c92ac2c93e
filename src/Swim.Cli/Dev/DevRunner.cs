using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Swim.Cli.Output;
using Swim.Core.State;
using Swim.Node.Configuration;

namespace Swim.Cli.Dev;

/// <summary>
/// Runs <c>swim dev</c>: starts the cluster, prints its addresses, and waits for Ctrl+C or a failure. This code is separate from
/// <c>DevCommand</c>, so that help and completion, which create every command, don't load the node's assemblies.
/// </summary>
internal static class DevRunner
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);

    public static async Task<int> RunAsync(DevOptions options, Func<bool> isJson, Terminal terminal, CancellationToken cancel)
    {
        var asJson = false;
        try
        {
            asJson = isJson();
            return await RunAsync(options, asJson, terminal, cancel).ConfigureAwait(false);
        }
        catch (BadInputException exception)
        {
            return ReportError(terminal, asJson, "INVALID_ARGUMENT", exception.Message, ExitCode.BadInput);
        }
        catch (Exception failure)
            when (failure is DiskException or CorruptLogException or LogFormatException or IOException or SocketException
                or UnauthorizedAccessException)
        {
            return ReportError(terminal, asJson, "FAILED", failure.Message, ExitCode.Failed);
        }
    }

    private static async Task<int> RunAsync(DevOptions options, bool asJson, Terminal terminal, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var level = ParseLogLevel(options.LogLevel);
        // The options are validated before the directory is created, so that a rejected command leaves nothing behind.
        _ = options.Ports(options.ResolveNodeCount(0));
        var errors = new NodeOptions { PoolsFile = options.PoolsFile, McpServersFile = options.McpServersFile }.Validate().ToList();
        if (errors.Count > 0) throw new BadInputException(string.Join(' ', errors));
        using var directory = DevDirectory.Open(options.Data);
        var nodes = options.ResolveNodeCount(directory.ExistingNodeCount);
        if (PortChecker.FindInUse(options.Ports(nodes)) is { Count: > 0 } taken)
            throw new IOException($"in use by another program: port {string.Join(", ", taken)}. Choose another first port with --port, or 0 for any free ports.");
        try
        {
            var cluster = await DevCluster.StartAsync(options, directory, nodes, level, cancel).ConfigureAwait(false);
            await using (cluster.ConfigureAwait(
                false)) return await ServeAsync(cluster, directory, startedAt, asJson, terminal, cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return ExitCode.Ok;
        }
    }

    private static async Task<int> ServeAsync(
        DevCluster cluster, DevDirectory directory, long startedAt, bool asJson, Terminal terminal, CancellationToken stopping)
    {
        using (var readyTimeout = CancellationTokenSource.CreateLinkedTokenSource(stopping))
        {
            readyTimeout.CancelAfter(ReadyTimeout);
            try
            {
                await cluster.WaitUntilReadyAsync(readyTimeout.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
            {
                return ReportError(
                    terminal, asJson, "FAILED",
                    $"The nodes are not ready after {ReadyTimeout.TotalSeconds:0} s. Try again with --log-level information to see why.",
                    ExitCode.Failed);
            }
        }

        var startupTime = Stopwatch.GetElapsedTime(startedAt);
        var text = asJson
            ? DevText.ReadyJson(cluster.Nodes, directory, startupTime)
            : DevText.Ready(cluster.Nodes, directory, startupTime, terminal.Environment);
        await terminal.Out.WriteLineAsync(text).ConfigureAwait(false);
        await terminal.Out.FlushAsync(stopping).ConfigureAwait(false);
        var exception = await cluster.WaitForFailureAsync().WaitAsync(stopping).ConfigureAwait(false);
        return ReportError(terminal, asJson, "FAILED", $"stopped by an error: {exception.Message}", ExitCode.Failed);
    }

    private static LogLevel ParseLogLevel(string text) =>
        SettingText.TryReadLevel(text, out var level) && !char.IsAsciiDigit(text[0])
            ? level
            : throw new BadInputException(
                $"--log-level '{text}' is not a level: use trace, debug, information, warning, error, critical or none.");

    private static int ReportError(Terminal terminal, bool asJson, string code, string message, int exitCode)
    {
        terminal.Error.WriteLine(asJson ? JsonText.Error(code, message) : $"swim dev: {message}");
        return exitCode;
    }
}
