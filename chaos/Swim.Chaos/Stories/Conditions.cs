using System.Globalization;

namespace Swim.Chaos;

/// <summary>What the script tells the stories about its faults, through files in their folder.</summary>
internal sealed class Conditions(string folder)
{
    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>How far the nodes' time is ahead of this machine's. The two bounds differ while their clocks are being stepped.</summary>
    public (long LeastMs, long MostMs) Ahead()
    {
        var words = File.ReadAllText(Path.Combine(folder, "ahead")).Split(' ');
        return (long.Parse(words[0], CultureInfo.InvariantCulture), long.Parse(words[1], CultureInfo.InvariantCulture));
    }

    /// <summary>Whether a fault has kept nodes apart at any moment since that one.</summary>
    public bool WasSplitSince(long unixMs) =>
        long.Parse(File.ReadAllText(Path.Combine(folder, "split-until")), CultureInfo.InvariantCulture) >= unixMs;
}
