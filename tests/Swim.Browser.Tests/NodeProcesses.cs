using System.Diagnostics;

namespace Swim.Browser.Tests;

/// <summary>Nodes as processes of <c>swim node</c>, which can be killed.</summary>
internal sealed class NodeProcesses : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(Chromium.PatienceMs);
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("swim-page-");
    private readonly Dictionary<string, (Process Process, string Grpc)> _running = [];

    public string PathOf(string name) => Path.Combine(_root.FullName, name);

    /// <summary>Starts a node, or starts one again, with the running ones as seeds. Gives its HTTP address.</summary>
    public async Task<string> StartAsync(string name, params string[] options)
    {
        string[] seeds = _running.Count == 0 ? [] : ["--seeds", string.Join(',', _running.Values.Select(static node => node.Grpc))];
        var process = Swim(
        [
            "node", "--name", name, "--data", PathOf(name), "--grpc-port", "0", "--http-port", "0", "--udp-port", "0", "--allow-shell",
            "--log-level", "error", .. seeds, .. options,
        ]);
        _running[name] = (process, "");
        var ready = await process.StandardOutput.ReadLineAsync().WaitAsync(Patience) ?? throw new IOException($"{name} has ended.");
        var fields = ready.Split(' ').Skip(1).Select(static field => field.Split('='))
            .ToDictionary(static one => one[0], static one => one[1]);
        _running[name] = (process, fields["grpc"]);
        return fields["http"];
    }

    public async Task<string> TokenAsync(string node, string user, string grants)
    {
        using var process = Swim(["token", "user", user, "--may", grants, "--data", PathOf(node)]);
        return (await process.StandardOutput.ReadToEndAsync().WaitAsync(Patience)).Trim();
    }

    public void Kill(string name)
    {
        _running.Remove(name, out var node);
        using var process = node.Process;
        process.Kill();
        process.WaitForExit();
    }

    public void Dispose()
    {
        foreach (var name in _running.Keys.ToList()) Kill(name);
        _root.Delete(recursive: true);
    }

    private static Process Swim(string[] args) => Process.Start(
        new ProcessStartInfo("dotnet", args.Prepend(typeof(Cli.CommandLine).Assembly.Location)) { RedirectStandardOutput = true })!;
}
