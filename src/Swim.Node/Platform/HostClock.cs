using Swim.Core.Clocks;
using Swim.Core.Primitives;

namespace Swim.Node.Platform;

/// <summary>The time of this machine, read once per input of a core.</summary>
internal static class HostClock
{
    private static readonly Lock Gate = new();
    private static readonly PhysicalClock Physical = new(WallMs, BootMs);

    /// <summary>Monotonic ticks of 100 ns, and the milliseconds of <see cref="PhysicalClock"/>.</summary>
    public static Now Now => Read(TimeProvider.System);

    /// <summary>Returns <see cref="Now"/> with the ticks of that clock.</summary>
    public static Now Read(TimeProvider clock)
    {
        var ticks = (long)(clock.GetTimestamp() * ((double)TimeSpan.TicksPerSecond / clock.TimestampFrequency));
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) return Physical.NowAt(ticks, wall, boot);
    }

    /// <summary>Takes over a step of the wall clock forward.</summary>
    public static void FollowStep()
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.Follow(wall, boot);
    }

    /// <summary>Takes over up to so much of a step of the wall clock back.</summary>
    public static void TakeBack(long mostMs)
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.TakeBack(wall, boot, mostMs);
    }

    /// <inheritdoc cref="PhysicalClock.JoinSlew"/>
    public static void JoinSlew(long aheadMs)
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.JoinSlew(wall, boot, aheadMs);
    }

    /// <summary>Milliseconds since the machine started, those it slept included, which .NET's own clocks leave out.</summary>
    internal static long BootMs => HostPlatform.Current.BootMs;

    private static long WallMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
