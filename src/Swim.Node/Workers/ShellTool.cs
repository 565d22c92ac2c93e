using System.ComponentModel;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Workflows;
using Swim.Node.Platform;
using Swim.Node.Secrets;

namespace Swim.Node.Workers;

/// <summary>
/// Runs the built-in tool <c>shell:exec {argv, stdin?, env?, cwd?}</c>, whose result is <c>{exit_code, stdout, stderr}</c>. A nonzero exit
/// code fails the attempt, with the tail of the output as the message.
/// </summary>
/// <remarks>
/// A cancellation, a timeout or too much output kills the program and all its descendants (<see cref="IRunningProgram"/>). They are also
/// killed when this process exits, except on macOS. If the program exits by itself, its background processes keep running until then, as
/// they do after a command in a shell.
/// </remarks>
internal static class ShellTool
{
    /// <summary>
    /// The limit for stdout and stderr together, above which the program is killed. It leaves enough space in a result for JSON escapes.
    /// </summary>
    public const int OutputBytesMax = 1024 * 1024;

    // Error: SHELL_NOT_FOUND (tool)
    // Remedy: Install it on every node with `AllowShell`, and check `PATH`.
    /// <summary>The program isn't on the node.</summary>
    public const string NotFound = "SHELL_NOT_FOUND";

    // Error: SHELL_NOT_STARTED (tool)
    // Remedy: Check its permissions, `cwd` and the size of its arguments.
    /// <summary>The program couldn't be started.</summary>
    public const string NotStarted = "SHELL_NOT_STARTED";

    // Error: SHELL_EXIT (tool)
    // Remedy: Read its output with `swim get ID --task TASK`.
    /// <summary>The program's exit code wasn't 0.</summary>
    public const string Exit = "SHELL_EXIT";

    // Error: SHELL_OUTPUT_TOO_LARGE (tool)
    // Remedy: Write to a file instead.
    /// <summary>The program wrote more than 1 MiB.</summary>
    public const string OutputTooLarge = "SHELL_OUTPUT_TOO_LARGE";

    // Error: SHELL_OUTPUT_NOT_JSON (tool)
    // Remedy: Write other messages to stderr.
    /// <summary>The task has <c>output: json</c>, but stdout isn't JSON.</summary>
    public const string NotJson = "SHELL_OUTPUT_NOT_JSON";

    private const int TailChars = 1_024;

    // The time to wait for more output after the program has exited, because a background child may keep the pipes open.
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(1);

    // The exit codes after SIGHUP, SIGINT and SIGTERM. A signal to this node's terminal or service reaches its programs at the same time as
    // the node. So the attempt waits briefly for the node to stop it, instead of failing.
    private static readonly int[] TerminationExitCodes = [128 + 1, 128 + 2, 128 + 15];
    private static readonly TimeSpan StopWaitTime = TimeSpan.FromSeconds(1);

    /// <summary>Runs the program until it exits. The callback receives the tail of its output, even if the program is killed.</summary>
    /// <exception cref="OperationCanceledException">The attempt was cancelled, and the program has been killed.</exception>
    public static async Task<ToolOutcome> RunAsync(
        JsonObject arguments, SecretMask mask, Action<OutputTail> onOutputTail, Action<string, string>? onLines,
        CancellationToken cancellation)
    {
        if (ShellCommand.Read(arguments, out var failure) is not { } command) return failure;
        try
        {
            var program = HostPlatform.Current.Start(command.Start);
            using var process = program.Process;
            using var output = new ShellOutput(process, OutputBytesMax, mask, onLines) { IsJson = arguments.ContainsKey("output") };
            return await SuperviseAsync(program, command, output, onOutputTail, cancellation).ConfigureAwait(false);
        }
        catch (Win32Exception exception)
        {
            var reason = ProgramDiagnostics.ExplainNotStarted(command.Start.FileName, exception);
            return ToolOutcome.Failed(NotStarted, $"shell:exec: {reason}", retryable: !ProgramDiagnostics.AreArgumentsTooLong(exception));
        }
    }

    private static async Task<ToolOutcome> SuperviseAsync(
        IRunningProgram program, ShellCommand command, ShellOutput output, Action<OutputTail> onOutputTail, CancellationToken cancellation)
    {
        var process = program.Process;
        var hasExited = false;
        try
        {
            var writingInput = WriteAsync(process.StandardInput.BaseStream, command.Input);
            await output.ReadToEndAsync(OutputGrace, cancellation).ConfigureAwait(false);
            if (output.IsTooLarge)
                return ToolOutcome.Failed(
                    OutputTooLarge, $"shell:exec: the program wrote more than {OutputBytesMax} bytes. Write less, or write to a file.");
            if (writingInput.IsCompleted) await writingInput.ConfigureAwait(false);
            if (TerminationExitCodes.Contains(process.ExitCode)) await Task.Delay(StopWaitTime, cancellation).ConfigureAwait(false);
            hasExited = true;
            return process.ExitCode == 0 ? Succeeded(output) : Failed(process.ExitCode, command, output.Tail);
        }
        finally
        {
            if (hasExited) program.Release();
            else program.Kill();
            onOutputTail(output.Tail);
        }
    }

    private static ToolOutcome Succeeded(ShellOutput output)
    {
        var result = new JsonObject { ["exit_code"] = 0 };
        if (output.HadSecret) return ToolOutcome.Failed(SecretMask.InOutput.Code, SecretMask.InOutput.Message);
        return output.WriteTo(result) is { } problem
            ? ToolOutcome.Failed(
                NotJson, $"shell:exec has 'output: json', but the program printed something else: {problem}", retryable: true)
            : ToolOutcome.Succeeded(result);
    }

    private static ToolOutcome Failed(int exitCode, ShellCommand command, OutputTail tail)
    {
        // Fall back to standard output, where test runners and compilers report their errors.
        var detail = OutputText.Of(tail.StandardError.Span).TrimEnd() is { Length: > 0 } error
            ? error
            : OutputText.Of(tail.StandardOutput.Span).TrimEnd();
        if (detail.Length > TailChars) detail = "..." + detail[^TailChars..];
        var hint = command.ScriptProblem is { } problem ? $" ({problem})" : "";
        return ToolOutcome.Failed(
            Exit, string.Create(CultureInfo.InvariantCulture,
                $"The program ended with exit code {exitCode}{hint}{(detail.Length == 0 ? "." : ": " + detail)}"), retryable: true);
    }

    private static async Task WriteAsync(Stream stdin, string input)
    {
        try
        {
            await using (stdin.ConfigureAwait(false)) await stdin.WriteAsync(Encoding.UTF8.GetBytes(input)).ConfigureAwait(false);
        }
        catch (IOException)
        {
            // The program exited or closed its input without reading all of it, which isn't an error.
        }
    }
}
