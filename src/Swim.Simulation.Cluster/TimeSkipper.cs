using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Simulation;

/// <summary>
/// Lets a test skip days of virtual time at once. It reports how long a simulated cluster has nothing to do, and skips that time by
/// suspending all nodes, so that their periodic timers don't have to be simulated.
/// </summary>
internal sealed class TimeSkipper
{
    private readonly SimCluster _cluster;

    /// <summary>
    /// Creates an instance, which must happen before any node starts. The nodes then use these <paramref name="settings"/>, and larger log
    /// files than in the simulator.
    /// </summary>
    public TimeSkipper(SimCluster cluster, Func<ReplicaSettings, ReplicaSettings> settings)
    {
        _cluster = cluster;
        // These clocks are never set, so a planner can sleep until a wait ends without rechecking the time.
        cluster.World.Settings = defaults => settings(defaults) with { SleepMax = TimeSpan.FromDays(36_500) };
        cluster.World.LogSizes = new CellLogOptions { SegmentBytes = 256 << 10, CheckpointBytes = 4 << 20 };
    }

    /// <summary>True while a task is running, or is waiting for a limit or a slot.</summary>
    public bool HasOpenTasks => _cluster.UpNodes.Any(static node => node.Replica!.NextDeadline.HasOpenTasks);

    /// <summary>The same as <c>HasOpenTasks</c>, but ignores tasks whose handler no worker has.</summary>
    public bool HasRunnableTasks => _cluster.UpNodes.Any(static node => node.Replica!.NextDeadline.HasRunnableTasks);

    /// <summary>The time until a deadline lets a task or schedule make progress, or null if there is none.</summary>
    public TimeSpan? UntilDeadline => _cluster.UpNodes.Select(static node => node.Replica!.NextDeadline.UntilDeadline(node.Process!.Now))
        .Concat(_cluster.UpNodes.Select(static node => node.Process!.State.UntilTaskEnd)).Min();

    /// <summary>The time until the next occurrence of a schedule, or null if there is none.</summary>
    public TimeSpan? UntilOccurrence => _cluster.UpNodes.Min(static node => node.Replica!.NextDeadline.UntilOccurrence(node.Process!.Now));

    /// <summary>Returns true if the command changes nothing.</summary>
    public static bool IsRead(Command command) => command.IsRead;

    /// <summary>
    /// Returns the time until the first delay, timeout or circuit breaker pause that ends later than <c>after</c> from now, or null if
    /// there is none.
    /// </summary>
    public TimeSpan? UntilTimer(TimeSpan after) =>
        _cluster.UpNodes.Min(node => node.Replica!.NextDeadline.UntilTimer(node.Process!.Now, after));

    /// <summary>Returns true if the workflow has a task that is ready, running, or due for a retry within the given time.</summary>
    public bool HasActiveWork(WorkflowId workflow, TimeSpan time) =>
        _cluster.UpNodes.Any(node => node.Replica!.NextDeadline.HasActiveWork(workflow, node.Process!.Now, time));

    /// <summary>Returns true if a task's next attempt is due within the given time.</summary>
    public bool HasRetryWithin(TimeSpan time) =>
        _cluster.UpNodes.Any(node => node.Replica!.NextDeadline.HasRetryWithin(node.Process!.Now, time));

    /// <summary>Tells the nodes whether many skips will follow. If so, they delete expired workflows less often.</summary>
    public void ExpectJumps(bool areMany)
    {
        foreach (var node in _cluster.UpNodes) node.Replica!.NextDeadline.ExpectJumps(areMany);
    }

    /// <summary>Suspends all nodes for the given time, and advances the clock. To the nodes, this looks like SIGSTOP.</summary>
    public void Skip(TimeSpan time)
    {
        Invariant.Holds(time > TimeSpan.Zero, "time goes forward");
        foreach (var node in _cluster.UpNodes) node.Pause(time);
        _cluster.Timeline.RunUntil(_cluster.Timeline.Ticks + time.Ticks);
    }
}
