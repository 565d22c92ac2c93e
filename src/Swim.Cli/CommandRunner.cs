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
/// <param name="ServerArguments">
/// The arguments to append to a suggested follow-up command so that it connects to the same nodes. The string is empty or starts with a
/// space.
/// </param>
public sealed record CommandRun(SwimClient Client, SwimClientOptions Options, Terminal Terminal, bool IsJson, string ServerArguments)
{
    /// <summary>Waits for a call to complete, and shows a waiting indicator if the call is slow.</summary>
    public Task<T> WaitForReplyAsync<T>(Task<T> call) =>
        WaitIndicator.ShowAsync(Terminal, $"Waiting for an answer from {string.Join(", ", Options.Servers)}", call);

    /// <summary>Prints the message as JSON, or formats it with <paramref name="writeText"/> if the output format is text.</summary>
    public void Print<T>(T message, Action<TextWriter, T> writeText)
        where T : Google.Protobuf.IMessage
    {
        if (IsJson) Terminal.Out.WriteLine(JsonText.Of(message));
        else writeText(Terminal.Out, message);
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
    public Task<int> RunAsync(
        ParseResult parsed, bool isLongRunning, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, isLongRunning ? System.Threading.Timeout.InfiniteTimeSpan : DefaultTimeout, body, interrupted);

    /// <summary>Runs <paramref name="body"/> with a client, and with the given timeout unless the user passes <c>--timeout</c>.</summary>
    public Task<int> RunAsync(
        ParseResult parsed, TimeSpan defaultTimeout, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, deadline => CreateOptionsAsync(parsed, null, deadline), defaultTimeout, body, interrupted);

    /// <summary>
    /// Creates the client options for the given servers or, if they are null, for the servers that the command line selects.
    /// </summary>
    internal Task<SwimClientOptions> CreateOptionsAsync(
        ParseResult parsed, IReadOnlyList<ServerAddress>? servers, CancellationToken cancel) =>
        new ClientSetup(parsed, connection, terminal).CreateOptionsAsync(servers, cancel);

    /// <summary>Runs a command that creates its own client options.</summary>
    internal Task<int> RunAsync(
        ParseResult parsed, Func<CancellationToken, Task<SwimClientOptions>> createOptions, TimeSpan defaultTimeout,
        Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAndReportErrorsAsync(parsed, async isJson =>
        {
            var timeout = connection.Timeout(parsed) ?? defaultTimeout;
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
            deadline.CancelAfter(timeout);
            // Someone who has named the wrong address shouldn't wait for the error.
            var options = await createOptions(deadline.Token).ConfigureAwait(false) with { FailsFast = true };
            // A longer --timeout also extends the timeout of each call. A long-running command keeps the default call timeout, because that
            // is how it detects that its node hangs.
            if (defaultTimeout != Timeout.InfiniteTimeSpan && connection.Timeout(parsed) > options.CallTimeout)
                options = options with { CallTimeout = timeout < SwimClientOptions.TimeMax ? timeout : SwimClientOptions.TimeMax };
            using var client = new SwimClient(options);
            client.Caller.AsksForMasking = true;
            var run = new CommandRun(client, options, terminal, isJson, connection.ServerArguments(parsed));
            try
            {
                return await RunWithTimeoutAsync(run, timeout, body, deadline.Token, interrupted).ConfigureAwait(false);
            }
            catch (SwimException failure) when (failure.Code == "UNREACHABLE")
            {
                if (await HttpPortDetector.FindHintAsync(options.Servers, deadline.Token).ConfigureAwait(false) is not { } portHint) throw;
                throw new SwimException(failure.Status, failure.Code, portHint, retryable: false, inner: failure);
            }
            catch (SwimException failure) when (failure.Code == "TLS_FAILED"
                && new ClientSetup(parsed, connection, terminal).AdviceAfterFailedHandshake(options) is { } advice)
            {
                throw new SwimException(failure.Status, failure.Code, $"{failure.Message} {advice}", failure.Retryable, inner: failure);
            }
        });

    /// <summary>Runs a command that doesn't contact a node. The body's argument is true if the output must be JSON.</summary>
    public Task<int> RunLocallyAsync(ParseResult parsed, Func<bool, int> body) =>
        RunAndReportErrorsAsync(parsed, isJson => Task.FromResult(body(isJson)));

    private async Task<int> RunAndReportErrorsAsync(ParseResult parsed, Func<bool, Task<int>> body)
    {
        var isJson = false;
        try
        {
            isJson = connection.IsJson(parsed);
            return await body(isJson).ConfigureAwait(false);
        }
        catch (BadInputException exception)
        {
            return ReportError(isJson
                ? JsonText.Error("INVALID_ARGUMENT", exception.Message)
                : $"swim: {Printable.Line(exception.Message)}", ExitCode.BadInput);
        }
        catch (AmbiguousIdException exception)
        {
            return ReportError(isJson ? JsonText.Of(exception) : FormatCandidates(exception), ExitCode.BadInput);
        }
        catch (SwimException failure)
        {
            return ReportError(isJson
                ? JsonText.Of(failure)
                : $"swim: {Printable.Line($"{failure.Code}: {failure.Message}")}", ExitCode.Of(failure));
        }
        catch (Exception exception) when (OutputErrors.IsOutputError(exception))
        {
            return ReportError(isJson
                ? JsonText.Error("OUTPUT_FAILED", OutputErrors.Describe(exception))
                : $"swim: {OutputErrors.Describe(exception)}", ExitCode.Failed);
        }
    }

    private async Task<int> RunWithTimeoutAsync(
        CommandRun run, TimeSpan timeout, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken deadline,
        CancellationToken interrupted)
    {
        try
        {
            return await body(run, deadline).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return ReportError(run.IsJson ? JsonText.Error("CANCELLED", "Interrupted.") : "swim: interrupted", ExitCode.Interrupted);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            var message = $"The command timed out after {timeout.TotalSeconds} s. Increase --timeout, or check again later.";
            return ReportError(run.IsJson ? JsonText.Error("DEADLINE_EXCEEDED", message) : $"swim: TIMEOUT: {message}", ExitCode.TimedOut);
        }
    }

    private static string FormatCandidates(AmbiguousIdException exception)
    {
        using var lines = new StringWriter();
        lines.WriteLine($"swim: {Printable.Line(exception.Message)}");
        ListText.Write(lines, exception.Candidates, showFullIds: true);
        if (exception.HasMore) lines.WriteLine("and more");
        return lines.ToString().TrimEnd();
    }

    private int ReportError(string line, int code)
    {
        terminal.Error.WriteLine(TokenMask.Apply(line));
        return code;
    }
}
