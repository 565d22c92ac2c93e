using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Swim.SingleSignOn.Tests;

/// <summary>A .NET program that runs until it exits or is disposed of.</summary>
internal sealed class DotnetProcess : IDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly SemaphoreSlim _printed = new(0);
    private readonly Process _process;

    public DotnetProcess(string assembly, string[] arguments, Dictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", [assembly, .. arguments])
        {
            WorkingDirectory = Path.GetDirectoryName(assembly),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment ?? []) start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += Keep;
        _process.ErrorDataReceived += Keep;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Output => string.Join('\n', _lines);

    /// <summary>Waits until the output matches a regular expression, and returns the first group.</summary>
    public async Task<string> WaitForAsync(string pattern)
    {
        while (true)
        {
            if (Regex.Match(Output, pattern) is { Success: true } match) return match.Groups[1].Value;
            Assert.True(await _printed.WaitAsync(Timeout), $"The output doesn't match {pattern}:\n{Output}");
        }
    }

    public async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Timeout);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _printed.Dispose();
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        _lines.Enqueue(line.Data ?? "");
        _printed.Release();
    }
}
