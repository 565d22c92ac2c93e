using System.ComponentModel;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Workflows.Tools;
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

    /// <summary>The error code for a program that doesn't exist on this node.</summary>
    public const string NotFound = "SHELL_NOT_FOUND";

    /// <summary>The error code for a program that the operating system couldn't start.</summary>
    public const string NotStarted = "SHELL_NOT_STARTED";

    /// <summary>The error code for a nonzero exit code.</summary>
    public const string Exit = "SHELL_EXIT";

    /// <summary>The error code for a program that wrote more than <see cref="OutputBytesMax"/>.</summary>
    public const string OutputTooLarge = "SHELL_OUTPUT_TOO_LARGE";

    /// <summary>The error code for a program that didn't print JSON although the task has <c>output: json</c>.</summary>
    public const string NotJson = "SHELL_OUTPUT_NOT_JSON";

    private const int TailChars = 1_024;

    // The time to wait for more output after the program has exited, because a background child may keep the pipes open.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // The exit codes after SIGHUP, SIGINT and SIGTERM. A signal to this node's terminal or service reaches its programs at the same time as
    // the node. So the attempt waits briefly for the node to stop it, instead of failing.
    private static readonly int[] ExitsByRequest = [128 + 1, 128 + 2, 128 + 15];
    private static readonly TimeSpan StopFollowsWithin = TimeSpan.FromSeconds(1);

    /// <summary>Runs the program until it exits. The callback receives the tail of its output, even if the program is killed.</summary>
    /// <exception cref="OperationCanceledException">The attempt was cancelled, and the program has been killed.</exception>
    public static async Task<ToolOutcome> RunAsync(
        JsonObject arguments, SecretMask mask, Action<OutputTail> onWritten, Action<string, string>? onLines,
        CancellationToken cancellation)
    {
        if (ShellCommand.Read(arguments, out var refusal) is not { } command) return refusal;
        try
        {
            var program = HostPlatform.Current.Start(command.Start);
            using var process = program.Process;
            using var output = new ShellOutput(process, OutputBytesMax, mask, onLines) { IsJson = arguments.ContainsKey("output") };
            return await AttendAsync(program, command, output, onWritten, cancellation).ConfigureAwait(false);
        }
        catch (Win32Exception fault)
        {
            var why = ProgramFile.WhyNotStarted(command.Start.FileName, fault);
            return ToolOutcome.Failed(NotStarted, $"shell:exec: {why}", retryable: !ProgramFile.IsTooMuch(fault));
        }
    }

    private static async Task<ToolOutcome> AttendAsync(
        IRunningProgram program, ShellCommand command, ShellOutput output, Action<OutputTail> onWritten, CancellationToken cancellation)
    {
        var process = program.Process;
        var hasEnded = false;
        try
        {
            var written = WriteAsync(process.StandardInput.BaseStream, command.Input);
            await output.EndedAsync(Grace, cancellation).ConfigureAwait(false);
            if (output.IsTooLarge) return ToolOutcome.Failed(OutputTooLarge, $"shell:exec: the program wrote more than {OutputBytesMax} bytes. Write less, or write to a file.");
            if (written.IsCompleted) await written.ConfigureAwait(false);
            if (ExitsByRequest.Contains(process.ExitCode)) await Task.Delay(StopFollowsWithin, cancellation).ConfigureAwait(false);
            hasEnded = true;
            return process.ExitCode == 0 ? Succeeded(output) : Failed(process.ExitCode, command, output.Tail);
        }
        finally
        {
            if (hasEnded) program.Release();
            else program.Kill();
            onWritten(output.Tail);
        }
    }

    private static ToolOutcome Succeeded(ShellOutput output)
    {
        var result = new JsonObject { ["exit_code"] = 0 };
        if (output.HadSecret) return ToolOutcome.Failed(SecretMask.InOutput.Code, SecretMask.InOutput.Message);
        return output.WriteTo(result) is { } fault
            ? ToolOutcome.Failed(
                NotJson, $"shell:exec has 'output: json', but the program printed something else: {fault}", retryable: true)
            : ToolOutcome.Succeeded(result);
    }

    private static ToolOutcome Failed(int exitCode, ShellCommand command, OutputTail written)
    {
        // Fall back to standard output, where test runners and compilers report their errors.
        var said = OutputText.Of(written.StandardError.Span).TrimEnd() is { Length: > 0 } error ? error : OutputText.Of(written.StandardOutput.Span).TrimEnd();
        if (said.Length > TailChars) said = "..." + said[^TailChars..];
        var hint = command.ScriptFault is { } fault ? $" ({fault})" : "";
        return ToolOutcome.Failed(Exit, string.Create(CultureInfo.InvariantCulture, $"The program ended with exit code {exitCode}{hint}{(said.Length == 0 ? "." : ": " + said)}"), retryable: true);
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
