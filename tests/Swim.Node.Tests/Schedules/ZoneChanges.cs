using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace Swim.Node.Tests.Schedules;

/// <summary>The offsets of a zone from UTC, as the machine's zdump reads them from its tzdata. All numbers are seconds.</summary>
internal sealed record ZoneChanges(string Zone, List<(long From, int Offset)> Offsets)
{
    private const string Folder = "/usr/share/zoneinfo";

    /// <summary>The reason to skip the tests that compare with tzdata, or null if this machine has it.</summary>
    public static string? WhyMissing => File.Exists($"{Folder}/tzdata.zi") ? null : "tzdata is missing. Run: apt-get install tzdata";

    /// <summary>The moments at which clocks change.</summary>
    public IEnumerable<long> Changes => Offsets.Skip(1).Select(static one => one.From);

    /// <summary>Of all zones and aliases that the machine has, from the start of one year to the start of another.</summary>
    public static List<ZoneChanges> Read(int fromYear, int toYear)
    {
        var names = File.ReadLines($"{Folder}/tzdata.zi").Select(static line => line.Split(' '))
            .Select(static words => words switch { ["Z", var zone, ..] => zone, ["L", _, var alias] => alias, _ => "" })
            .Where(static name => File.Exists($"{Folder}/{name}"));
        using var zdump = Process.Start(new ProcessStartInfo("zdump", ["-i", "-c", $"{fromYear},{toYear}", .. names])
        {
            RedirectStandardOutput = true,
        })!;
        var lines = zdump.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        zdump.WaitForExit();
        Assert.Equal(0, zdump.ExitCode);
        var all = new List<ZoneChanges>();
        foreach (var line in lines)
        {
            if (line.StartsWith("TZ=", StringComparison.Ordinal)) all.Add(new(line[3..].Trim('"'), []));
            else all[^1].Offsets.Add(ChangeIn(line.Split('\t')));
        }

        return all;
    }

    public int OffsetAt(long time) => Offsets.FindLast(one => one.From <= time).Offset;

    // The date and the time that clocks show after the change, then the offset. The first line of a zone has only the offset.
    private static (long From, int Offset) ChangeIn(string[] fields)
    {
        var offset = SecondsOf(fields[2][1..]) * (fields[2][0] == '-' ? -1 : 1);
        if (fields[0] == "-") return (long.MinValue, offset);
        var midnight = DateTimeOffset.Parse(fields[0], CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        return (midnight.ToUnixTimeSeconds() + SecondsOf(fields[1].Replace(":", "", StringComparison.Ordinal)) - offset, offset);
    }

    // Hours, and maybe minutes and seconds, with two digits each.
    private static int SecondsOf(string digits) =>
        digits.PadRight(6, '0').Chunk(2).Aggregate(0, static (sum, two) => (sum * 60) + int.Parse(two, CultureInfo.InvariantCulture));
}
