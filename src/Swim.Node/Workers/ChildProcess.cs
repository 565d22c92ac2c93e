using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Swim.Core.Scheduling;
using Swim.Node.Platform;

namespace Swim.Node.Workers;

/// <summary>
/// A long-running child process of the node, such as a pool's worker or an MCP server. Its output is reported line by line. Its descendants
/// are killed when it exits, and it doesn't outlive the node's process.
/// </summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private const int LineLengthMax = 2_048;
    private const int TailLengthMax = 1_024;

    // The wait for the rest of the output is limited, because a descendant that couldn't be killed may keep the pipes open.
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(1);

    private readonly IRunningProgram _program;
    private readonly Process _process;
    private readonly Action<string> _onLine;
    private readonly Task _reading;
    private readonly Lock _lock = new();
    private string _tail = "";

    /// <summary>Starts the program. Throws an <see cref="IOException"/> with the reason if it can't be started.</summary>
    /// <param name="program">The program to start.</param>
    /// <param name="inherits">Returns true for each of the node's environment variables that the program inherits.</param>
    /// <param name="onLine">Receives each line that the program prints.</param>
    /// <param name="keepsOutput">True if the caller reads <see cref="Output"/> itself.</param>
    public ChildProcess(ProgramSettings program, Func<string, bool> inherits, Action<string> onLine, bool keepsOutput)
    {
        _program = Start(CreateStartInfo(program, inherits));
        (_process, _onLine) = (_program.Process, onLine);
        _reading = Task.WhenAll(ReadAsync(_process.StandardError), keepsOutput ? Task.CompletedTask : ReadAsync(_process.StandardOutput));
        Exited = WaitForExitAsync();
    }

    public int Id => _process.Id;

    public Stream Input => _process.StandardInput.BaseStream;

    public Stream Output => _process.StandardOutput.BaseStream;

    /// <summary>A task that completes when the program has exited, with a description of its exit code and its last output.</summary>
    public Task<string> Exited { get; }

    public void Terminate()
    {
        if (!_process.HasExited) _program.Terminate();
    }

    public void Kill() => _program.Kill();

    public async Task<bool> ExitsWithinAsync(TimeSpan time) => await Task.WhenAny(Exited, Task.Delay(time)).ConfigureAwait(false) == Exited;

    /// <summary>Kills the program if it is still running.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Exited.IsCompleted) Kill();
        if (!await ExitsWithinAsync(2 * OutputTimeout).ConfigureAwait(false)) return;
        // Process doesn't close the streams that its caller has accessed.
        foreach (var owned in new IDisposable[] { Input, Output, _process.StandardError, _process }) owned.Dispose();
    }

    private static ProcessStartInfo CreateStartInfo(ProgramSettings program, Func<string, bool> inherits)
    {
        var variables = new ProcessStartInfo().Environment.Where(pair => inherits(pair.Key))
            .ToDictionary(static pair => pair.Key, static pair => pair.Value ?? "", ProgramSearch.VariableNameComparer);
        foreach (var (name, value) in program.Variables) variables[name] = value;
        if (!Directory.Exists(program.Folder)) throw new IOException($"there is no directory '{program.Folder}': correct 'cwd'.");
        var path = variables.GetValueOrDefault("PATH", "/usr/bin:/bin");
        var file = ProgramSearch.Find(program.Argv[0], program.Folder, path)
            ?? throw NotStarted(ProgramDiagnostics.ExplainNotFound(program.Argv[0], program.Folder, path));
        return ShellCommand.CreateStartInfo(file, [.. program.Argv], variables, program.Folder);
    }

    private static IOException NotStarted(string reason) => new(reason.Replace("'argv'", "'command'", StringComparison.Ordinal));

    private static IRunningProgram Start(ProcessStartInfo start)
    {
        try
        {
            return HostPlatform.Current.Start(start);
        }
        catch (Win32Exception exception)
        {
            throw NotStarted(ProgramDiagnostics.ExplainNotStarted(start.FileName, exception));
        }
    }

    private async Task<string> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().ConfigureAwait(false);
        Kill();
        await _reading.WaitAsync(OutputTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) return $"exit code {_process.ExitCode}{(_tail.Length > 0 ? ", last output: " : "")}{_tail.Trim()}";
    }

    // ReadLine isn't used, because it would buffer a line of any length.
    private async Task ReadAsync(StreamReader output)
    {
        await Task.Yield();
        var (buffer, line) = (new char[LineLengthMax], new StringBuilder());
        while (await output.ReadAsync(buffer).ConfigureAwait(false) is > 0 and var length)
        {
            foreach (var character in buffer.AsSpan(0, length))
            {
                line.Append(char.IsControl(character) ? ' ' : character);
                if (character == '\n' || line.Length == LineLengthMax) Flush(line);
            }
        }

        Flush(line);
    }

    private void Flush(StringBuilder line)
    {
        var text = line.ToString().TrimEnd();
        line.Clear();
        if (text.Length == 0) return;
        lock (_lock) _tail = $"{_tail} {text}" is var all && all.Length > TailLengthMax ? all[^TailLengthMax..] : all;
        _onLine(text);
    }
}
