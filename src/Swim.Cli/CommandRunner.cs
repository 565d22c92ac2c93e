using System.CommandLine;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Cli.Security;
using Swim.Client;

namespace Swim.Cli;

/// <summary>The services that one invocation of a <c>swim</c> command uses: a client, the terminal and the output format.</summary>
/// <param name="Client">The client for the selected nodes.</param>
/// <param name="Options">The options with which the client was created.</param>
/// <param name="Terminal">The standard streams and the environment.</param>
/// <param name="IsJson">True if the output must be JSON instead of text.</param>
/// <param name="SameServers">
/// The arguments to append to a suggested follow-up command so that it connects to the same nodes. The string is empty or starts with a
/// space.
/// </param>
public sealed record CommandRun(SwimClient Client, SwimClientOptions Options, Terminal Terminal, bool IsJson, string SameServers)
{
    /// <summary>Waits for a call to complete, and shows a waiting indicator if the call is slow.</summary>
    public Task<T> AskAsync<T>(Task<T> call) => Activity.ShowAsync(Terminal, $"Waiting for an answer from {string.Join(", ", Options.Servers)}", call);

    /// <summary>Prints the message as JSON, or formats it with <paramref name="text"/> if the output format is text.</summary>
    public void Print<T>(T message, Action<TextWriter, T> text)
        where T : Google.Protobuf.IMessage
    {
        if (IsJson) Terminal.Out.WriteLine(JsonText.Of(message));
        else text(Terminal.Out, message);
    }
}

/// <summary>
/// Runs the body of a <c>swim</c> command. It creates the client, applies the timeout, and converts expected exceptions into a message on
/// standard error and an exit code.
/// </summary>
public sealed class CommandRunner(Terminal terminal, ConnectionOptions connection)
{
    internal static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Runs <paramref name="body"/> with a client. A long-running command, such as one that follows a workflow, has no timeout unless the
    /// user passes <c>--timeout</c>.
    /// </summary>
    public Task<int> RunAsync(ParseResult parsed, bool follows, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, follows ? System.Threading.Timeout.InfiniteTimeSpan : DefaultTimeout, body, interrupted);

    /// <summary>Runs <paramref name="body"/> with a client, and with the given timeout unless the user passes <c>--timeout</c>.</summary>
    public Task<int> RunAsync(ParseResult parsed, TimeSpan patience, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, limit => OptionsAsync(parsed, null, limit), patience, body, interrupted);

    /// <summary>
    /// Creates the client options for the given servers or, if they are null, for the servers that the command line selects.
    /// </summary>
    internal Task<SwimClientOptions> OptionsAsync(ParseResult parsed, IReadOnlyList<ServerAddress>? servers, CancellationToken cancel) =>
        new ClientSetup(parsed, connection, terminal).OptionsAsync(servers, cancel);

    /// <summary>Runs a command that creates its own client options.</summary>
    internal Task<int> RunAsync(
        ParseResult parsed, Func<CancellationToken, Task<SwimClientOptions>> setUp, TimeSpan patience,
        Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        ReportAsync(parsed, async isJson =>
        {
            var timeout = connection.Timeout(parsed) ?? patience;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
            limit.CancelAfter(timeout);
            var options = await setUp(limit.Token).ConfigureAwait(false);
            // A longer --timeout also extends the timeout of each call. A long-running command keeps the default call timeout, because that
            // is how it detects that its node hangs.
            if (patience != Timeout.InfiniteTimeSpan && connection.Timeout(parsed) > options.CallTimeout)
                options = options with { CallTimeout = timeout < SwimClientOptions.TimeMax ? timeout : SwimClientOptions.TimeMax };
            using var client = new SwimClient(options);
            var run = new CommandRun(client, options, terminal, isJson, connection.SameServers(parsed));
            try
            {
                return await RunInTimeAsync(run, timeout, body, limit.Token, interrupted).ConfigureAwait(false);
            }
            catch (SwimException failure) when (failure.Code == "UNREACHABLE")
            {
                if (await HttpPort.FindAsync(options.Servers, limit.Token).ConfigureAwait(false) is not { } meant) throw;
                throw new SwimException(failure.Status, failure.Code, meant, retryable: false, inner: failure);
            }
        });

    /// <summary>Runs a command that doesn't contact a node. The body's argument is true if the output must be JSON.</summary>
    public Task<int> RunHereAsync(ParseResult parsed, Func<bool, int> body) => ReportAsync(parsed, isJson => Task.FromResult(body(isJson)));

    private async Task<int> ReportAsync(ParseResult parsed, Func<bool, Task<int>> body)
    {
        var isJson = false;
        try
        {
            isJson = connection.IsJson(parsed);
            return await body(isJson).ConfigureAwait(false);
        }
        catch (BadInputException fault)
        {
            return Report(isJson ? JsonText.Error("INVALID_ARGUMENT", fault.Message) : $"swim: {Printable.Line(fault.Message)}", ExitCode.BadInput);
        }
        catch (AmbiguousIdException fault)
        {
            return Report(isJson ? JsonText.Of(fault) : CandidateLines(fault), ExitCode.BadInput);
        }
        catch (SwimException failure)
        {
            return Report(isJson ? JsonText.Of(failure) : $"swim: {Printable.Line($"{failure.Code}: {failure.Message}")}", ExitCode.Of(failure));
        }
        catch (Exception fault) when (OutputFault.Is(fault))
        {
            return Report(isJson ? JsonText.Error("OUTPUT_FAILED", OutputFault.Describe(fault)) : $"swim: {OutputFault.Describe(fault)}", ExitCode.Failed);
        }
    }

    private async Task<int> RunInTimeAsync(
        CommandRun run, TimeSpan timeout, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken limit,
        CancellationToken interrupted)
    {
        try
        {
            return await body(run, limit).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return Report(run.IsJson ? JsonText.Error("CANCELLED", "Interrupted.") : "swim: interrupted", ExitCode.Interrupted);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            var message = $"Not done after {timeout.TotalSeconds} s. Increase --timeout, or check again later.";
            return Report(run.IsJson ? JsonText.Error("DEADLINE_EXCEEDED", message) : $"swim: TIMEOUT: {message}", ExitCode.TimedOut);
        }
    }

    private static string CandidateLines(AmbiguousIdException fault)
    {
        using var lines = new StringWriter();
        lines.WriteLine($"swim: {Printable.Line(fault.Message)}");
        ListText.Write(lines, fault.Candidates, hasWholeIds: true);
        if (fault.HasMore) lines.WriteLine("and more");
        return lines.ToString().TrimEnd();
    }

    private int Report(string line, int code)
    {
        terminal.Error.WriteLine(TokenMask.Apply(line));
        return code;
    }
}
