using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Reflection;

namespace Swim.Hangfire.Tests.Migration;

/// <summary>An instance of samples/from-hangfire, on a free loopback port.</summary>
internal sealed class SampleProcess : IDisposable
{
    private const string Listening = "Now listening on: ";

    private static readonly string Folder = typeof(SampleProcess).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(static metadata => metadata.Key == "Sample").Value!;

    private readonly Process _process;

    public SampleProcess(IEnumerable<string> settings)
    {
        string[] arguments = ["FromHangfire.dll", "urls=http://127.0.0.1:0", "Logging:Console:FormatterName=systemd", .. settings];
        _process = Process.Start(new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += (_, line) => Log.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => Log.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public ConcurrentQueue<string> Log { get; } = new();

    public string Url { get; private set; } = "";

    public string Tail => string.Join('\n', Log.TakeLast(15));

    public bool HasLogged(string text) => Log.Any(line => line.Contains(text, StringComparison.Ordinal));

    public async Task WaitUntilStartedAsync()
    {
        await Wait.UntilAsync(() => HasLogged("Application started") || _process.HasExited, () => Tail);
        Assert.False(_process.HasExited, Tail);
        Url = Log.Last(static line => line.Contains("Microsoft.Hosting.Lifetime") && line.Contains(Listening)).Split(Listening)[1];
    }

    public async Task ShutDownAsync()
    {
        using var kill = Process.Start("sh", ["-c", string.Create(CultureInfo.InvariantCulture, $"kill -TERM {_process.Id}")]);
        await Wait.UntilAsync(() => _process.HasExited, () => Tail);
    }

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }
}
