using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Swim.Node.Configuration;
using Swim.Node.Observability;
using Swim.Simulation;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Testing.Engine;

/// <summary>
/// Creates the simulated nodes and network of a test cluster, and implements the operations with which a test crashes, restarts, partitions
/// and heals them. It is used only on the <c>Driver</c> thread.
/// </summary>
internal sealed class ClusterController
{
    // If a workflow method's decision fails with one of these codes, the cause is a crash or partition, and not a bug in the method.
    private static readonly string[] InfrastructureErrorCodes =
        [SwimErrorCodes.Lost, LossPolicy.WorkerLost, LossPolicy.Stopped, LossPolicy.NotStarted, LossPolicy.Poisoned];

    private readonly SimCluster _cluster;

    // For each node, the virtual time until which it counts as starting.
    private readonly long[] _startingUntilTicks;

    // Within this time, the members have detected a change and repaired their replicas.
    private readonly TimeSpan _settleTime;
    private Action<SimNode> _onStarted = static _ => { };
    private long _recoveringUntilTicks;

    public ClusterController(TestClusterContext context)
    {
        var (count, seed) = (context.Test.Nodes, (ulong)context.Test.Seed);
        _settleTime = TimeSpan.FromSeconds(count > 1 ? 20 : 2);
        _startingUntilTicks = new long[count];
        _cluster = new SimCluster(seed, seed, [.. Enumerable.Range(0, count).Select(index => SetupOf(context, index))]);
        _cluster.World.Replicas = context.Node.Replicas;
        _cluster.World.Tools = (_, tool, arguments) => context.Stubs.Run(tool, arguments);
        // Random faults can hit the same task any number of times, for example when it is assigned to a node that is already cut off.
        var skipper = new TimeSkipper(_cluster, defaults =>
            context.Node.ForReplica(defaults.Self, defaults.ClusterId) with { BlamesTasksForCrashes = !context.Test.RandomFaults });
        // Offset the clocks, so that they show the test's start time once the nodes have booted.
        var ahead = context.Test.Start - DateTimeOffset.FromUnixTimeMilliseconds(_cluster.TrueMs) - _settleTime;
        foreach (var node in Nodes) node.ClockAhead = ahead;
        Clock = new TimeController(_cluster, skipper, ticks => context.Time.Elapsed = new TimeSpan(Math.Max(0, ticks - _settleTime.Ticks)))
        {
            AutoAdvance = context.Test.AutoAdvance,
        };
        LogTo(context.Services.GetRequiredService<ILoggerFactory>());
        _cluster.Notices.OnNotice += FailIfBlocked;
        _cluster.World.Observers.Add(Chains);
    }

    public event Action<int>? Killed;

    public IReadOnlyList<SimNode> Nodes => _cluster.Nodes;

    public Timeline Timeline => _cluster.Timeline;

    public TimeController Clock { get; }

    public EndlessChainDetector Chains { get; } = new();

    /// <summary>True during a crash or partition that will end without any action by the test.</summary>
    public bool IsRecovering => Clock.Ticks < _recoveringUntilTicks;

    /// <summary>Starts all nodes. <paramref name="onStarted"/> is called for each start, including later restarts.</summary>
    public void Boot(Action<SimNode> onStarted)
    {
        _onStarted = onStarted;
        foreach (var node in Nodes) Start(node.Index);
        Clock.RunUntil(_settleTime.Ticks);
    }

    public Prng Draw(string purpose) => _cluster.Draw(purpose);

    public IReadOnlyList<NodeSnapshot> TakeSnapshots() => [.. Nodes.Select(SnapshotOf)];

    /// <summary>Returns true while a node that isn't serving is expected to start serving without any action by the test.</summary>
    public bool IsStarting(int node) => Clock.Ticks < _startingUntilTicks[node];

    public void Kill(int node)
    {
        _startingUntilTicks[node] = 0;
        if (!Nodes[node].IsUp) return;
        Nodes[node].Crash(losesPower: false);
        Clock.KeepRunning(_settleTime);
        Killed?.Invoke(node);
    }

    public void Restart(int node, TimeSpan after = default)
    {
        Kill(node);
        _startingUntilTicks[node] = Clock.Ticks + (after + _settleTime).Ticks;
        ScheduleRecovery(after, () => Start(node));
    }

    /// <summary>Partitions these nodes from all others, either for the given time or until <c>Heal</c> is called.</summary>
    public void Partition(IReadOnlyList<int> side, TimeSpan? time = null)
    {
        var (cuts, others) = (_cluster.Network.Cuts, Enumerable.Range(0, Nodes.Count).Except(side).ToList());
        cuts.Cut(side, others);
        cuts.Cut(others, side);
        Clock.KeepRunning(_settleTime);
        if (time is null) return;
        ScheduleRecovery(time.Value, () =>
        {
            cuts.Heal(side, others);
            cuts.Heal(others, side);
        });
    }

    public void Heal()
    {
        _cluster.Network.Cuts.Clear();
        foreach (var node in Nodes) Start(node.Index);
        Clock.KeepRunning(_settleTime);
    }

    private static NodeSetup SetupOf(TestClusterContext context, int index)
    {
        var generated = NodeSetup.Generate((ulong)context.Test.Seed, index, context.Test.Nodes);
        var meta = generated.Meta with
        {
            Name = NodeSnapshot.NameOf(index),
            Zone = "",
            Slots = context.Node.Slots,
            Capabilities = LocalMemberMeta.CapabilitiesOf(context.Node),
            HoldsLevel = !context.Node.AutoRaiseLevel,
        };
        return generated with { Meta = meta, WallSkew = TimeSpan.Zero };
    }

    private NodeSnapshot SnapshotOf(SimNode node) =>
        new(node.Index, node.Id, node.IsUp, node.Members ?? MembersSnapshot.Empty, node.Replica?.Pools ?? PoolDirectory.Empty)
        {
            ClusterLevel = node.Replica?.ClusterLevel ?? 0,
            CutOffFrom = [.. Enumerable.Range(0, Nodes.Count).Where(other => _cluster.Network.Cuts.Has(node.Index, other))],
        };

    private void Start(int node)
    {
        if (Nodes[node].IsUp) return;
        Nodes[node].Start();
        _startingUntilTicks[node] = Clock.Ticks + _settleTime.Ticks;
        _onStarted(Nodes[node]);
    }

    private void ScheduleRecovery(TimeSpan after, Action action)
    {
        Clock.KeepRunning(after + _settleTime);
        _recoveringUntilTicks = Math.Max(_recoveringUntilTicks, Clock.Ticks + (after + _settleTime).Ticks);
        _cluster.Post(EventKind.Fault, -1, after, action);
    }

    // Fails the test if a workflow method is blocked. The exception stops the driver, which passes it to every waiting caller.
    private void FailIfBlocked(int node, Notice notice)
    {
        if (notice is not TaskMoved { State: TaskState.RetryWait } moved || InfrastructureErrorCodes.Contains(moved.ErrorCode)) return;
        if (Nodes[node].Replica?.NextDeadline.FindBlockReason(moved.Workflow) is { } reason) throw new InvalidOperationException(reason);
    }

    // Only notices about tasks, workflows and schedules are logged. Each skip in time looks like a pause to the nodes, so their other
    // notices would be misleading.
    private void LogTo(ILoggerFactory loggers)
    {
        var logs = Nodes.Select(node => NodeLogging.LogOf(loggers, node.Id, isInApplication: true)).ToList();
        _cluster.Notices.OnNotice = (node, notice) =>
        {
            if (notice is TaskMoved or AttemptLost or WorkflowEnded or WinnerFlipped or KeyYielded or TasksUnserved or ScheduleNotice
                or CallsAwaitCleanup)
                logs[node].Notice(notice);
        };
    }
}
