using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net.Sockets;
using Swim.Cli.Security;
using Swim.Client;
using Swim.Core.State;
using Swim.Node;
using Swim.Node.Configuration;
using Swim.Node.Hosting;
using Swim.Node.Startup;

namespace Swim.Cli.Commands;

/// <summary>
/// Implements <c>swim node</c>, which runs a node until the process receives a stop signal. The command's options are generated from
/// <see cref="NodeSettings"/>.
/// </summary>
internal static class NodeCommand
{
    public const string Name = "node";

    // The node warns if it hasn't joined after ten seconds.
    private const int PollsBeforeWarning = 200;
    private static readonly TimeSpan ReadyPollInterval = TimeSpan.FromMilliseconds(50);

    public static Command Create(Terminal terminal)
    {
        var command = new Command(Name, "Runs a node until Ctrl-C or SIGTERM. Prints one line with its addresses when it is ready.");
        var settings = NodeSettings.All.Select(setting => (Setting: setting, Option: CreateOption(setting))).ToList();
        foreach (var (_, option) in settings) command.Add(option);
        var idleAfterLeave = IdleAfterLeave.CreateOption();
        command.Add(idleAfterLeave);
        command.SetAction((parsed, cancel) =>
        {
            var values = settings
                .Select(item => (item.Setting.Option, Text: TextOf(parsed.GetResult(item.Option), item.Setting)))
                .Where(static item => item.Text is not null)
                .ToDictionary(static item => item.Option, static item => item.Text!);
            return RunAsync(values, parsed.GetValue(idleAfterLeave), terminal, cancel);
        });
        return command;
    }

    private static Option<string?> CreateOption(NodeSetting setting) => new(setting.Option)
    {
        Description = $"{setting.Help} [${setting.Variable}]",
        HelpName = setting.ValueName ?? "true|false",
        Arity = setting.ValueName is null ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
    };

    // Returns null if the option is absent. A switch without a value returns an empty string, which turns it on. A switch with a blank
    // value, as in --allow-shell="$UNSET", counts as absent.
    private static string? TextOf(OptionResult? optionResult, NodeSetting setting) => optionResult switch
    {
        null or { Implicit: true } => null,
        { Tokens: [var token, ..] } => setting.ValueName is null && string.IsNullOrWhiteSpace(token.Value) ? null : token.Value,
        _ => "",
    };

    private static async Task<int> RunAsync(Dictionary<string, string> values, bool mayIdle, Terminal terminal, CancellationToken cancel)
    {
        List<string> errors =
            [.. values.Where(static flag => QuotedText.IsQuoted(flag.Value)).Select(static flag => $"{flag.Key} {QuotedText.Error}")];
        var options = NodeSettings.Read(values, terminal.Environment, errors);
        foreach (var message in errors) await terminal.Error.WriteLineAsync($"swim node: {TokenMask.Apply(message)}").ConfigureAwait(false);
        if (errors.Count > 0) return ExitCode.BadInput;
        using var traces = TraceExport.Start(terminal.Environment, terminal.Error);
        // The message is created in advance, because the heap may still be full when it is needed.
        var outOfMemoryMessage =
            $"swim node: {options.DataDirectory} does not fit into the memory of this process. Start the node with more memory.";
        try
        {
            for (var isIdle = mayIdle && IdleAfterLeave.IsMarked(options); !isIdle;)
            {
                var node = await NodeStarter.StartAsync(options, terminal.Error, cancel).ConfigureAwait(false);
                options = node.Parts.Options;
                LocalNodeAddress.Save(options, node.GrpcPort);
                if (await ServeAsync(node, options, terminal, cancel).ConfigureAwait(false) is not { } exitCode) continue;
                // An ephemeral node also leaves whenever it is stopped, and must join again at its next start.
                isIdle = mayIdle && node.Parts.Departure.HasLeft && !(options.Ephemeral && cancel.IsCancellationRequested);
                if (!isIdle) return exitCode;
            }

            await IdleAfterLeave.WaitAsync(options, terminal.Error, cancel).ConfigureAwait(false);
            return ExitCode.Ok;
        }
        catch (Exception failure)
            when (failure is DiskException or CorruptLogException or LogFormatException or IOException or SocketException
                or UnauthorizedAccessException)
        {
            await terminal.Error.WriteLineAsync($"swim node: {DescribeStartupFailure(failure, options)}").ConfigureAwait(false);
            return ExitCode.Failed;
        }
        catch (Exception failure) when (OutOfMemory.Caused(failure))
        {
            await terminal.Error.WriteLineAsync(outOfMemoryMessage).ConfigureAwait(false);
            return ExitCode.Failed;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return ExitCode.Ok;
        }
    }

    private static string DescribeStartupFailure(Exception failure, NodeOptions options)
    {
        var error = (failure as SocketException ?? failure.InnerException as SocketException
            ?? failure.InnerException?.InnerException as SocketException)?.SocketErrorCode;
        if (error == SocketError.AddressNotAvailable)
            return $"--bind {options.Bind} is not an address of this machine: use a local address, or 0.0.0.0 for all interfaces.";
        // A bare SocketException comes from the UDP membership socket. The web server wraps its exception, and names the address in the
        // message.
        var (option, port) = failure is SocketException ? ("--udp-port", options.UdpPort)
            : failure.Message.Contains(
                $":{options.GrpcPort}", StringComparison.Ordinal) ? ("--grpc-port", options.GrpcPort) : ("--http-port", options.HttpPort);
        return error switch
        {
            SocketError.AddressAlreadyInUse =>
                $"{option} {port} is in use by another program, perhaps another node: use another port, or 0 for any free port.",
            SocketError.AccessDenied => $"{option} {port} is not allowed for this user: use a port above 1023.",
            _ => failure.Message,
        };
    }

    // Runs the node until it stops, and returns the exit code. Returns null if the node was removed from the cluster and must be started
    // again.
    private static async Task<int?> ServeAsync(NodeHost node, NodeOptions options, Terminal terminal, CancellationToken cancel)
    {
        // The node can fail at any time, so both its completion and the stop signal are watched from the start.
        var stopRequested = Task.Delay(Timeout.Infinite, cancel);
        for (var poll = 1; !node.IsReady && !node.Completion.IsCompleted && !stopRequested.IsCompleted; poll++)
        {
            await Task.Delay(ReadyPollInterval, CancellationToken.None).ConfigureAwait(false);
            if (poll == PollsBeforeWarning && options.Seeds.Count > 0 && !node.Parts.Membership.MustReachPeer)
                await WarnNotJoinedAsync(node, options, terminal.Error, cancel).ConfigureAwait(false);
        }

        if (node.IsReady && !stopRequested.IsCompleted) await PrintReadyAsync(node, options, terminal.Out).ConfigureAwait(false);
        if (node.IsReady) PrintJoinCommand(node, terminal);
        await Task.WhenAny(node.Completion, stopRequested).ConfigureAwait(false);
        if (!node.Completion.IsCompleted)
            await Task.WhenAny(node.Completion, node.Faults.TryAsync("Draining", () => DrainAsync(node, options))).ConfigureAwait(false);
        if (!node.Completion.IsFaulted)
        {
            await node.StopAsync().ConfigureAwait(false);
            return ExitCode.Ok;
        }

        if (node.Completion.Exception!.InnerException is RemovedFromClusterException removed)
        {
            await terminal.Error.WriteLineAsync($"swim node: {removed.Message}").ConfigureAwait(false);
            await node.StopAsync().ConfigureAwait(false);
            return null;
        }

        // The node isn't shut down gracefully, because nothing more may be written after a violated invariant or a failed disk sync.
        await terminal.Error.WriteLineAsync(
            $"swim node: stopped by an error: {node.Completion.Exception!.InnerException!.Message}").ConfigureAwait(false);
        return ExitCode.Failed;
    }

    private static async Task DrainAsync(NodeHost node, NodeOptions options)
    {
        var drain = new NodeDrain(node.Parts);
        drain.OnStopSignal();
        if (options.Ephemeral)
        {
            await node.Parts.Departure.LeaveOnShutdownAsync(options.LeaveTimeout, CancellationToken.None).ConfigureAwait(false);
            return;
        }

        await drain.RunAsync(options.DrainTimeout, CancellationToken.None).ConfigureAwait(false);
        await drain.HandOverAsync(CancellationToken.None).ConfigureAwait(false);
    }

    // The node itself retries silently, because its seeds may simply start later. This warning tells the user why it isn't ready.
    private static async Task WarnNotJoinedAsync(NodeHost node, NodeOptions options, TextWriter error, CancellationToken cancel)
    {
        var knownMembers = node.Parts.Membership.Members.Members.Count;
        var reason = knownMembers > 1 && knownMembers < options.InitialMembers
            ? $"--initial-members is {options.InitialMembers}, and only {knownMembers} members are known yet."
            : JoinAdvice.ForMismatchedSeed(options, node.Parts.Membership) ?? await HttpPortDetector.FindHintAsync(
                [.. options.Seeds.Select(static seed => new ServerAddress(seed.Host, seed.Port))], cancel)
                .ConfigureAwait(false)
            ?? $"no address in --seeds has answered yet: {string.Join(", ", options.Seeds)}. Each must be the gRPC address of another node.";
        await error.WriteLineAsync($"swim node: {reason} The node keeps trying.").ConfigureAwait(false);
    }

    // The command is printed only on an interactive terminal, so that the join token doesn't end up in a log.
    private static void PrintJoinCommand(NodeHost node, Terminal terminal)
    {
        if (terminal.ErrorScreen is not null && node.Parts is { Options: { Tls: TlsMode.On, Seeds: [] }, Security: { } security })
            terminal.Error.WriteLine(
                $"To add a node, run this command within an hour. After that, create a new token with 'swim token join'.\n"
                + $"  swim node --join {security.NewJoinToken()}");
    }

    private static async Task PrintReadyAsync(NodeHost node, NodeOptions options, TextWriter output)
    {
        try
        {
            await output.WriteLineAsync(
                $"ready node={node.Id} name={node.Name} cluster={options.Cluster} grpc={BoundAddress(options, node.GrpcPort)} " +
                $"http={BoundAddress(options, node.HttpPort)} udp={BoundAddress(options, node.UdpPort)}").ConfigureAwait(false);
            await output.FlushAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception exception) when (OutputErrors.IsOutputError(exception))
        {
            // The node keeps running even if standard output can't be written, such as on a full disk.
        }
    }

    private static HostPort BoundAddress(NodeOptions options, int port) => new(options.Bind, port);
}
