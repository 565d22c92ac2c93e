using System.Diagnostics;
using Swim.Core.State;
using Swim.Node.Disk;
using Xunit;

namespace Swim.Node.Tests.Disk;

[Trait("Needs", "Linux")]
public sealed class SyncFailureTests
{
    /// <summary>The kernel answers the sixth <c>fdatasync</c> of each thread, and every later one, with EIO. Opening needs fewer.</summary>
    [StraceFact]
    public async Task A_sync_that_the_kernel_fails_stops_the_process()
    {
        using var directory = new TemporaryDirectory();
        string[] command =
        [
            "-f", "-qq", "-o", directory["trace"], "-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EIO:when=6+",
            Environment.ProcessPath is { } host && Path.GetFileName(host) == "dotnet" ? host : "dotnet",
            "exec", typeof(DiskChild).Assembly.Location, directory["data"],
        ];
        var (exitCode, output) = await RunAsync("strace", command);
        Assert.Equal(DiskChild.FatalExitCode, exitCode);
        Assert.Equal(5, output.Length - 1);
        Assert.Equal(["durable 1", "durable 2", "durable 3", "durable 4", "durable 5"], output[..5]);
        Assert.StartsWith("fatal DiskSyncException fdatasync cells-0000000000000001.log", output[5], StringComparison.Ordinal);
        Assert.EndsWith("(error 5).", output[5], StringComparison.Ordinal);
        Assert.True(CountRecovered(directory["data"]) >= 5);
    }

    private static int CountRecovered(string directory)
    {
        using var disk = LinuxDisk.OpenDirectory(directory);
        var count = 0;
        CellLog.Open(disk, new CellLogOptions(), _ => count++, out _).Dispose();
        return count;
    }

    internal static async Task<(int ExitCode, string[] Lines)> RunAsync(string program, string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(patience.Token);
            await process.WaitForExitAsync(patience.Token);
            return (process.ExitCode, output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }
}

/// <summary>Skipped, with the reason, where strace is missing or may not trace.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class StraceFactAttribute : FactAttribute
{
    private static readonly string? WhyUnusable = TryTrace();

    public override string? Skip => WhyUnusable;

    private static string? TryTrace()
    {
        try
        {
            var trace = SyncFailureTests.RunAsync("strace", ["-o", "/dev/null", "-e", "inject=fdatasync:error=EIO", "true"]);
            return trace.GetAwaiter().GetResult().ExitCode == 0 ? null : "strace may not trace on this machine.";
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return "strace is missing. Run: apt-get install strace";
        }
    }
}
