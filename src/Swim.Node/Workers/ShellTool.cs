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
/// Runs <c>shell:exec {argv, stdin?, env?, cwd?}</c> and answers <c>{exit_code, stdout, stderr}</c>. An exit code other than 0 is a
/// failure with the end of what was written. Stopping it, by a cancel, a timeout or too much output, kills the program and all that
/// descends from it (<see cref="IRunningProgram"/>). They end with this process too, except on macOS. What a program
/// that ends by itself leaves behind runs on until then, as it does after a command in a shell.
/// </summary>
internal static class ShellTool
{
    /// <summary>Bytes of stdout and stderr together; more ends the program. Leaves room in a result for JSON's escapes.</summary>
    public const int OutputBytesMax = 1024 * 1024;

    /// <summary>The program is not on this node.</summary>
    public const string NotFound = "SHELL_NOT_FOUND";

    /// <summary>The system would not start the program.</summary>
    public const string NotStarted = "SHELL_NOT_STARTED";

    /// <summary>The program ended with an exit code other than 0.</summary>
    public const string Exit = "SHELL_EXIT";

    /// <summary>The program wrote more than <see cref="OutputBytesMax"/>.</summary>
    public const string OutputTooLarge = "SHELL_OUTPUT_TOO_LARGE";

    /// <summary>With <c>output: json</c>, the program printed no JSON.</summary>
    public const string NotJson = "SHELL_OUTPUT_NOT_JSON";

    private const int TailChars = 1_024;

    // For a child left behind in the background that keeps the pipes open after the program itself is gone.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // A signal to the terminal or the service of this node reaches its programs as soon as the node itself.
    private static readonly int[] ExitsByRequest = [128 + 1, 128 + 2, 128 + 15];
    private static readonly TimeSpan StopFollowsWithin = TimeSpan.FromSeconds(1);

    /// <summary>Runs the program to its end; <paramref name="onWritten"/> is told the end of what it wrote, also where it is stopped.</summary>
    /// <exception cref="OperationCanceledException">Cancelled; the program is killed.</exception>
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
        // Test runners and compilers say on standard output what is wrong.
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
            // The program ended, or closed its input, without reading all of it: its right.
        }
    }
}
