using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Node.Platform;

/// <summary>
/// Provides the current time to the node's state machines, which have no clock of their own and are passed the time with each input. The
/// wall-clock time comes from a process-wide <c>PhysicalClock</c>, which doesn't follow a jump of the system clock until the core accepts
/// that jump.
/// </summary>
internal static class HostClock
{
    private static readonly Lock Gate = new();
    private static readonly PhysicalClock Physical = new(WallMs, BootMs);

    /// <summary>The current time: monotonic ticks of 100 ns, and the Unix milliseconds of the <see cref="PhysicalClock"/>.</summary>
    public static Now Now => Read(TimeProvider.System);

    /// <summary>Returns <see cref="Now"/>, with the monotonic ticks taken from the given clock.</summary>
    public static Now Read(TimeProvider clock)
    {
        var ticks = (long)(clock.GetTimestamp() * ((double)TimeSpan.TicksPerSecond / clock.TimestampFrequency));
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) return Physical.NowAt(ticks, wall, boot);
    }

    /// <summary>Follows a forward jump of the system clock.</summary>
    public static void AcceptForwardJump()
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.Follow(wall, boot);
    }

    /// <summary>Follows a backward jump of the system clock, by at most the given number of milliseconds.</summary>
    public static void AcceptBackwardJump(long maxMs)
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.StepBack(wall, boot, maxMs);
    }

    /// <inheritdoc cref="PhysicalClock.FollowDrift"/>
    public static void FollowDrift()
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.FollowDrift(wall, boot);
    }

    /// <inheritdoc cref="PhysicalClock.JoinSlew"/>
    public static void JoinSlew(long aheadMs)
    {
        var (wall, boot) = (WallMs, BootMs);
        lock (Gate) Physical.JoinSlew(wall, boot, aheadMs);
    }

    /// <summary>The milliseconds since the machine started, including time spent asleep, which .NET's own clocks omit.</summary>
    internal static long BootMs => HostPlatform.Current.BootMs;

    private static long WallMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
