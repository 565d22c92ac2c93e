using System.Globalization;

namespace Swim.Benchmarks.Peers;

/// <summary>Reads the CPU time of a process and its descendants on Linux. PostgreSQL has a process for each connection.</summary>
internal static class ProcessTree
{
    private const int MillisecondsPerTick = 10;

    public static TimeSpan CpuTimeOf(int processId)
    {
        var all = Directory.EnumerateDirectories("/proc").Select(Read).OfType<Entry>().ToList();
        return TimeSpan.FromMilliseconds(MillisecondsPerTick * TicksOf(all.Single(entry => entry.Id == processId)));

        long TicksOf(Entry root) => root.Ticks + all.Where(entry => entry.ParentId == root.Id).Sum(TicksOf);
    }

    private static Entry? Read(string folder)
    {
        if (!int.TryParse(Path.GetFileName(folder), out var id)) return null;
        try
        {
            // The name can contain spaces. The four times are user and system time, of the process and of its children that have exited.
            var stat = File.ReadAllText(Path.Combine(folder, "stat"));
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return new Entry(id, Parse(fields[1]), fields[11..15].Sum(Parse));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has just exited, or belongs to another user.
            return null;
        }

        static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);
    }

    private sealed record Entry(int Id, long ParentId, long Ticks);
}
