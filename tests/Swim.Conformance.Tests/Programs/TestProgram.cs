using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Conformance.Tests.Programs;

/// <summary>A running conformance program. tests/conformance/README.md defines what it does.</summary>
internal sealed class TestProgram : IAsyncDisposable
{
    // Startup takes most of a program's CPU time. If all started at once, the others would miss their pings.
    private static readonly SemaphoreSlim Starting = new(Environment.ProcessorCount);

    private readonly Process _process;
    private readonly OutputLines _output, _errors;
    private int _replies;

    private TestProgram(ProcessStartInfo start)
    {
        _process = Process.Start(start)!;
        (_output, _errors) = (new OutputLines(_process.StandardOutput), new OutputLines(_process.StandardError));
    }

    public bool HasExited => _process.HasExited;

    public string Log => _errors.ToString();

    public string FullLog => string.Join('\n', _errors.Lines.Items);

    /// <summary>Starts a program with the variables in <paramref name="environment"/>, and no other settings of Swim.</summary>
    /// <param name="language">The program's language.</param>
    /// <param name="environment">The environment variables.</param>
    /// <param name="waitForStartup">Completes when the program's startup is over, so that the next program can start.</param>
    /// <param name="script">The name of the TypeScript or Python file, without its extension.</param>
    public static async Task<TestProgram> StartAsync(
        Language language,
        IReadOnlyDictionary<string, string> environment,
        Func<TestProgram, Task> waitForStartup,
        string script = "program")
    {
        var start = await Toolchains.PrepareAsync(language, script);
        start.WorkingDirectory = Repository.Root;
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        foreach (var name in start.Environment.Keys.Where(static name => name.StartsWith("SWIM_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(name);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        await Starting.WaitAsync();
        try
        {
            var program = new TestProgram(start);
            await Task.WhenAny(waitForStartup(program), program._output.Ended, Task.Delay(TimeSpan.FromSeconds(3)));
            return program;
        }
        finally
        {
            Starting.Release();
        }
    }

    public Task WaitForEventAsync(string name, string id) =>
        _output.Lines.WaitAsync($"the event '{name}'", line => IsEvent(line, name, id));

    public bool HasPrinted(string name, string id) => _output.Lines.Items.Any(line => IsEvent(line, name, id));

    /// <summary>Sends a command to a program in client mode, and returns the reply.</summary>
    public async Task<JsonNode> RunAsync(object command)
    {
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(command));
        return JsonNode.Parse(await _output.Lines.WaitAsync("a reply", static _ => true, skip: _replies++))!;
    }

    public async Task SendSigtermAsync()
    {
        using var kill = Process.Start("sh", ["-c", "kill -TERM $0", _process.Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }

    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Timeouts.Wait);
        return _process.ExitCode;
    }

    /// <summary>Ends the waits for <paramref name="transcript"/> when the program exits, so that a crash fails its case at once.</summary>
    public async Task EndOnExitAsync<T>(Transcript<T> transcript)
        where T : class
    {
        await _output.Ended;
        transcript.End("the program has exited");
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await Task.WhenAll(_process.WaitForExitAsync(), _output.Ended, _errors.Ended);
        _process.Dispose();
    }

    private static bool IsEvent(string line, string name, string id) =>
        line.Contains(id, StringComparison.Ordinal) && (string?)JsonNode.Parse(line)!["event"] == name;
}
