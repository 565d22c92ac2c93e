using System.Globalization;

namespace Swim.Benchmarks.Peers;

/// <summary>Reads the CPU time of a process's threads on Linux. On other systems, all times are zero.</summary>
/// <remarks>
/// The runtime's own counter of compilation time includes the time that the compiler waits for a core, so it overstates the cost when
/// several nodes share a few cores.
/// </remarks>
internal sealed class ThreadTimes(int processId)
{
    // The JIT thread exits when it is idle, so a thread keeps the last time that was read for it.
    private readonly Dictionary<string, (string Name, double Milliseconds)> _threads = [];

    public void Refresh()
    {
        if (!OperatingSystem.IsLinux()) return;
        foreach (var folder in Directory.EnumerateDirectories($"/proc/{processId}/task"))
        {
            try
            {
                var nanoseconds = long.Parse(File.ReadAllText($"{folder}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
                _threads[folder] = (File.ReadAllText($"{folder}/comm"), nanoseconds / 1e6);
            }
            catch (IOException)
            {
                // The thread exited after the directory was listed.
            }
        }
    }

    public double MillisecondsOf(string namePrefix) =>
        _threads.Values.Where(thread => thread.Name.StartsWith(namePrefix, StringComparison.Ordinal)).Sum(static one => one.Milliseconds);
}
