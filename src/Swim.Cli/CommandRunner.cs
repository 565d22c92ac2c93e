using System.CommandLine;
using Swim.Cli.Live;
using Swim.Cli.Output;
using Swim.Cli.Security;
using Swim.Client;

namespace Swim.Cli;

/// <summary>What a command gets to work with.</summary>
/// <param name="Client">Connected to the servers asked for.</param>
/// <param name="Options">Those of the client.</param>
/// <param name="Terminal">Where to read and write.</param>
/// <param name="IsJson">Print for programs.</param>
/// <param name="SameServers">What to append to a command so that it asks the same servers; empty, or beginning with a space.</param>
public sealed record CommandRun(SwimClient Client, SwimClientOptions Options, Terminal Terminal, bool IsJson, string SameServers)
{
    /// <summary>Waits for the answer of a call, and says so where that takes long.</summary>
    public Task<T> AskAsync<T>(Task<T> call) => Activity.ShowAsync(Terminal, $"Waiting for an answer from {string.Join(", ", Options.Servers)}", call);

    /// <summary>Writes the message as JSON, or by <paramref name="text"/> for people.</summary>
    public void Print<T>(T message, Action<TextWriter, T> text)
        where T : Google.Protobuf.IMessage
    {
        if (IsJson) Terminal.Out.WriteLine(JsonText.Of(message));
        else text(Terminal.Out, message);
    }
}

/// <summary>Runs the body of a command and turns whatever becomes of it into one line on standard error and an exit code.</summary>
public sealed class CommandRunner(Terminal terminal, ConnectionOptions connection)
{
    internal static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Runs <paramref name="body"/>; one that <paramref name="follows"/> a workflow has all the time unless told otherwise.</summary>
    public Task<int> RunAsync(ParseResult parsed, bool follows, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, follows ? System.Threading.Timeout.InfiniteTimeSpan : DefaultTimeout, body, interrupted);

    /// <summary>Runs <paramref name="body"/>, which has so long unless told otherwise.</summary>
    public Task<int> RunAsync(ParseResult parsed, TimeSpan patience, Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        RunAsync(parsed, limit => OptionsAsync(parsed, null, limit), patience, body, interrupted);

    /// <summary>For a client of those servers, or of the ones that the command line means.</summary>
    internal Task<SwimClientOptions> OptionsAsync(ParseResult parsed, IReadOnlyList<ServerAddress>? servers, CancellationToken cancel) =>
        new ClientSetup(parsed, connection, terminal).OptionsAsync(servers, cancel);

    /// <summary>For a command that sets up its client itself.</summary>
    internal Task<int> RunAsync(
        ParseResult parsed, Func<CancellationToken, Task<SwimClientOptions>> setUp, TimeSpan patience,
        Func<CommandRun, CancellationToken, Task<int>> body, CancellationToken interrupted) =>
        ReportAsync(parsed, async isJson =>
        {
            var timeout = connection.Timeout(parsed) ?? patience;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
            limit.CancelAfter(timeout);
            var options = await setUp(limit.Token).ConfigureAwait(false);
            // A command that follows keeps the usual limit of a call, by which it notices that its node hangs.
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

    /// <summary>Runs a body that asks no server; it is told whether to print for programs.</summary>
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
