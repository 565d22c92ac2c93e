using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Storage;

namespace Swim.Simulation;

/// <summary>Lets days pass at once: says how far a cluster has nothing to do, and suspends all its nodes for that long.</summary>
internal sealed class TimeJumps
{
    private readonly SimCluster _cluster;

    /// <summary>Before any node starts. From then on they have these <paramref name="settings"/>, and logs of the usual size.</summary>
    public TimeJumps(SimCluster cluster, Func<ReplicaSettings, ReplicaSettings> settings)
    {
        _cluster = cluster;
        // Nobody sets these clocks, so a planner may sleep until a wait is over.
        cluster.World.Settings = drawn => settings(drawn) with { SleepMax = TimeSpan.FromDays(36_500) };
        cluster.World.LogSizes = new CellLogOptions { SegmentBytes = 256 << 10, CheckpointBytes = 4 << 20 };
    }

    /// <summary>True while a task waits for a limit or a slot, or runs.</summary>
    public bool HasOpenTasks => _cluster.UpNodes.Any(static node => node.Replica!.Outlook.HasOpenTasks);

    /// <summary>The same without the tasks whose handler is missing.</summary>
    public bool HasLiveTasks => _cluster.UpNodes.Any(static node => node.Replica!.Outlook.HasLiveTasks);

    /// <summary>Until time alone moves a task or a schedule; null if it never does.</summary>
    public TimeSpan? UntilDeadline => _cluster.UpNodes.Select(static node => node.Replica!.Outlook.UntilDeadline(node.Process!.Now))
        .Concat(_cluster.UpNodes.Select(static node => node.Process!.State.UntilTaskEnd)).Min();

    /// <summary>Until the next tick of a schedule; null if there is none.</summary>
    public TimeSpan? UntilTick => _cluster.UpNodes.Min(static node => node.Replica!.Outlook.UntilTick(node.Process!.Now));

    /// <summary>True where the command changes nothing.</summary>
    public static bool IsRead(Command command) => command.IsRead;

    /// <summary>Until the first delay, timeout or pause of a breaker that ends after that time; null if there is none.</summary>
    public TimeSpan? UntilTimer(TimeSpan after) => _cluster.UpNodes.Min(node => node.Replica!.Outlook.UntilTimer(node.Process!.Now, after));

    /// <summary>True if the workflow has a task that is ready, runs, or is retried within that time.</summary>
    public bool IsAtWork(WorkflowId workflow, TimeSpan time) =>
        _cluster.UpNodes.Any(node => node.Replica!.Outlook.IsAtWork(workflow, node.Process!.Now, time));

    public bool HasRetryWithin(TimeSpan time) =>
        _cluster.UpNodes.Any(node => node.Replica!.Outlook.HasRetryWithin(node.Process!.Now, time));

    /// <summary>True: many jumps follow, and deleting what has expired may wait for some of them.</summary>
    public void ExpectJumps(bool areMany)
    {
        foreach (var node in _cluster.UpNodes) node.Replica!.Outlook.ExpectJumps(areMany);
    }

    /// <summary>Nothing happens on any node for so long. They notice it as they would after SIGSTOP.</summary>
    public void Skip(TimeSpan time)
    {
        Invariant.Holds(time > TimeSpan.Zero, "time goes forward");
        foreach (var node in _cluster.UpNodes) node.Pause(time);
        _cluster.Timeline.RunUntil(_cluster.Timeline.Ticks + time.Ticks);
    }
}
