using Swim.Core.Contract;
using Swim.Core.Scheduling;

namespace Swim.Core.Kernel;

/// <summary>
/// The pending timers of a host's loop, ordered by due time and then by arrival. The real node and the simulator share it, so that they
/// fire timers in the same order.
/// </summary>
internal sealed class TimerQueue
{
    /// <summary>
    /// The timer that the planner sets only to make <c>StateKernel</c> run a round of planning when no input arrives. If several of these
    /// are due, one round serves them all, so hosts pass this timer to <c>FireDue</c> as <c>merged</c>.
    /// </summary>
    public static readonly NodeTimer TurnRequest = new(ReadyTaskPipeline.TimerKind, 0, 0);

    private readonly PriorityQueue<NodeTimer, (long Due, long Order)> _timers = new();
    private long _order;

    public long? NextDueTicks => _timers.TryPeek(out _, out var at) ? at.Due : null;

    public void Add(NodeTimer timer, long dueTicks) => _timers.Enqueue(timer, (dueTicks, ++_order));

    /// <summary>Fires all due timers, but <paramref name="merged"/> only once. Returns the number of calls that this saved.</summary>
    public int FireDue(long ticks, NodeTimer? merged, Action<NodeTimer> fire)
    {
        var requests = 0;
        while (NextDueTicks <= ticks)
        {
            var timer = _timers.Dequeue();
            if (timer != merged || ++requests == 1) fire(timer);
        }

        return Math.Max(0, requests - 1);
    }
}
