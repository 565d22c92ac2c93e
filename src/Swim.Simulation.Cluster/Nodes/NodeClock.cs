using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// The clocks of one simulated process, derived from those of its machine. Timestamps come from the same <c>PhysicalClock</c> that a real
/// node uses, on top of a wall clock that can be set. The monotonic clock starts at an arbitrary value, like a real one, so that code that
/// compares ticks across nodes or restarts fails visibly.
/// </summary>
internal sealed class NodeClock(Timeline timeline, MachineClock machine, long originTicks)
{
    private readonly PhysicalClock _physical = new(machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks));

    /// <summary>The current time on both clocks.</summary>
    public Now Now
    {
        get
        {
            var (wall, boot) = (machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks));
            return _physical.NowAt(timeline.Ticks + originTicks, wall, boot);
        }
    }

    /// <summary>Accepts a forward step of the machine's wall clock, so that the process's timestamps jump with it.</summary>
    public void FollowStep() => _physical.Follow(machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks));

    /// <summary>Accepts a backward step of the machine's wall clock, by at most the given amount.</summary>
    public void StepBack(long maxMs) => _physical.StepBack(machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks), maxMs);

    /// <inheritdoc cref="PhysicalClock.FollowDrift"/>
    public void FollowDrift() => _physical.FollowDrift(machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks));

    /// <inheritdoc cref="PhysicalClock.JoinSlew"/>
    public void JoinSlew(long aheadMs) => _physical.JoinSlew(machine.WallMs(timeline.Ticks), machine.BootMs(timeline.Ticks), aheadMs);

    /// <summary>Returns the virtual time at which the monotonic clock shows <paramref name="ticks"/>.</summary>
    public long ToVirtual(long ticks) => ticks - originTicks;
}
