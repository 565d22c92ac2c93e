using System.Globalization;

namespace Swim.Chaos;

/// <summary>A time in which something was wrong on purpose.</summary>
internal sealed record Fault(long FromUnixMs, long ToUnixMs, string What)
{
    /// <summary>From lines <c>UNIX_MS WHAT</c>. Each ends the fault before it, and begins one unless its text is empty.</summary>
    public static IReadOnlyList<Fault> Read(string path)
    {
        var lines = File.ReadLines(path).Select(static line => line.Split(' ', 2)).ToList();
        var times = lines.ConvertAll(static words => long.Parse(words[0], CultureInfo.InvariantCulture));
        times.Add(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return [.. lines.Select((words, i) => new Fault(times[i], times[i + 1], words[1])).Where(static fault => fault.What.Length > 0)];
    }
}
