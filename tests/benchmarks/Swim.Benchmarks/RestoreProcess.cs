using System.Diagnostics;
using System.Globalization;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Hosting;

namespace Swim.Benchmarks;

/// <summary>What <c>swim restore</c> does, in a process of its own, so that its heap can be limited and its memory measured.</summary>
internal static class RestoreProcess
{
    public const string Cluster = "restored";

    public static async Task<(TimeSpan Took, long PeakMib)> RunAsync(string file, string data, int heapMib)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(RestoreProcess).Assembly.Location, "restore", file, data]) { RedirectStandardOutput = true };
        start.Environment["DOTNET_GCHeapHardLimit"] = $"{(long)heapMib << 20:x}";
        var watch = Stopwatch.StartNew();
        using var process = Process.Start(start)!;
        var peak = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"The restore ended with {process.ExitCode}.");
        return (watch.Elapsed, long.Parse(peak, CultureInfo.InvariantCulture));
    }

    /// <summary>The other side: checks the file, restores it, and prints the most memory that it had.</summary>
    public static void Serve(string file, string data)
    {
        using var stream = File.OpenRead(file);
        var backup = CheckedBackup.Of(stream, static _ => { });
        stream.Position = 0;
        new DirectoryRestorer(new NodeOptions { DataDirectory = data, Cluster = Cluster }).Write(stream, backup, static _ => { });
        using var self = Process.GetCurrentProcess();
        Console.WriteLine(self.PeakWorkingSet64 >> 20);
    }
}
