using System.Runtime.InteropServices;
using Swim.Cli;
using Swim.Cli.Output;
using Swim.Cli.Platform;

using var interrupted = new CancellationTokenSource();

// The first signal requests a graceful shutdown. The second signal isn't suppressed, so it terminates the process.
void Stop(PosixSignalContext signal)
{
    signal.Cancel = !interrupted.IsCancellationRequested;
    interrupted.Cancel();
}

// Some terminals report a size of zero.
static ScreenSize GetWindowSize() =>
    new(Console.WindowWidth > 0 ? Console.WindowWidth : 80, Console.WindowHeight > 0 ? Console.WindowHeight : 24);

using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Stop);
using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
StandardWriters.Prepare();
Func<string, string?> variables = Environment.GetEnvironmentVariable;
var terminal = new Terminal(Console.OpenStandardInput, Console.Out, Console.Error, variables)
{
    VariableNames = Environment.GetEnvironmentVariables().Keys.Cast<string>(),
    OutScreen = Console.IsOutputRedirected ? null : Screen.Detect(GetWindowSize, variables),
    ErrorScreen = Console.IsErrorRedirected ? null : Screen.Detect(GetWindowSize, variables),
    OutClosed = ClosedPipeDetector.StartWatching,
};
try
{
    return await CommandLine.RunAsync(args, terminal, interrupted.Token);
}
catch (Exception exception) when (OutputErrors.IsOutputError(exception))
{
    await Console.Error.WriteLineAsync($"swim: {OutputErrors.Describe(exception)}");
    return ExitCode.Failed;
}
#pragma warning disable CA1031 // Any other exception is a bug, which is reported in one line.
catch (Exception exception)
#pragma warning restore CA1031
{
    await Console.Error.WriteLineAsync(
        Printable.Line($"swim: internal error, please report it: {exception.GetType().Name}: {exception.Message}"));
    return ExitCode.Failed;
}
