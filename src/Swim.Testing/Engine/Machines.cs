using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Planning;
using Swim.Core.Pools;
using Swim.Core.Primitives;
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
internal sealed class Machines
{
    // If a workflow method's decision fails with one of these codes, the cause is a crash or partition, and not a bug in the method.
    private static readonly string[] CodesOfFaults = [SwimErrorCodes.Lost, Losses.WorkerLost, Losses.Stopped, Losses.Unbegun, Losses.Poisoned];

    private readonly SimCluster _cluster;

    // For each node, the virtual time until which it counts as starting.
    private readonly long[] _startsUntil;

    // Within this time, the members have detected a change and repaired their replicas.
    private readonly TimeSpan _settling;
    private Action<SimNode> _onStarted = static _ => { };
    private long _recoversUntil;

    public Machines(Setting setting)
    {
        var (count, seed) = (setting.Test.Nodes, (ulong)setting.Test.Seed);
        _settling = TimeSpan.FromSeconds(count > 1 ? 20 : 2);
        _startsUntil = new long[count];
        _cluster = new SimCluster(seed, seed, [.. Enumerable.Range(0, count).Select(index => SetupOf(setting, index))]);
        _cluster.World.Replicas = setting.Node.Replicas;
        _cluster.World.Tools = (_, tool, arguments) => setting.Stubs.Run(tool, arguments);
        var jumps = new TimeJumps(_cluster, drawn => setting.Node.ForReplica(drawn.Self, drawn.ClusterId));
        // Offset the clocks, so that they show the test's start time once the nodes have booted.
        var ahead = setting.Test.Start - DateTimeOffset.FromUnixTimeMilliseconds(_cluster.TrueMs) - _settling;
        foreach (var node in Nodes) node.ClockAhead = ahead;
        Pace = new Pace(_cluster, jumps, ticks => setting.Time.Elapsed = new TimeSpan(Math.Max(0, ticks - _settling.Ticks)))
        {
            AutoAdvance = setting.Test.AutoAdvance,
            PassesTimers = setting.Test.RetriesPassTimers,
        };
        LogTo(setting.Services.GetRequiredService<ILoggerFactory>());
        _cluster.Notices.Watch += FailIfBlocked;
        _cluster.World.Observers.Add(Chains);
    }

    public event Action<int>? Killed;

    public IReadOnlyList<SimNode> Nodes => _cluster.Nodes;

    public Timeline Timeline => _cluster.Timeline;

    public Pace Pace { get; }

    public EndlessChains Chains { get; } = new();

    /// <summary>True during a crash or partition that will end without any action by the test.</summary>
    public bool IsRecovering => Pace.Ticks < _recoversUntil;

    /// <summary>Starts all nodes. <paramref name="onStarted"/> is called for each start, including later restarts.</summary>
    public void Boot(Action<SimNode> onStarted)
    {
        _onStarted = onStarted;
        foreach (var node in Nodes) Start(node.Index);
        Pace.RunUntil(_settling.Ticks);
    }

    public Prng Draw(string purpose) => _cluster.Draw(purpose);

    public IReadOnlyList<NodeSight> Look() => [.. Nodes.Select(SightOf)];

    /// <summary>Returns true while a node that isn't serving is expected to start serving without any action by the test.</summary>
    public bool IsStarting(int node) => Pace.Ticks < _startsUntil[node];

    public void Kill(int node)
    {
        _startsUntil[node] = 0;
        if (!Nodes[node].IsUp) return;
        Nodes[node].Crash(losesPower: false);
        Pace.KeepRunning(_settling);
        Killed?.Invoke(node);
    }

    public void Restart(int node, TimeSpan after = default)
    {
        Kill(node);
        _startsUntil[node] = Pace.Ticks + (after + _settling).Ticks;
        Later(after, () => Start(node));
    }

    /// <summary>Partitions these nodes from all others, either for the given time or until <c>Heal</c> is called.</summary>
    public void Cut(IReadOnlyList<int> side, TimeSpan? time = null)
    {
        var (cuts, others) = (_cluster.Network.Cuts, Enumerable.Range(0, Nodes.Count).Except(side).ToList());
        cuts.Cut(side, others);
        cuts.Cut(others, side);
        Pace.KeepRunning(_settling);
        if (time is null) return;
        Later(time.Value, () =>
        {
            cuts.Mend(side, others);
            cuts.Mend(others, side);
        });
    }

    public void Heal()
    {
        _cluster.Network.Cuts.Clear();
        foreach (var node in Nodes) Start(node.Index);
        Pace.KeepRunning(_settling);
    }

    private static NodeSetup SetupOf(Setting setting, int index)
    {
        var drawn = NodeSetup.Draw((ulong)setting.Test.Seed, index, setting.Test.Nodes);
        var meta = drawn.Meta with
        {
            Name = NodeSight.NameOf(index),
            Zone = "",
            Slots = setting.Node.Slots,
            Capabilities = OwnMeta.CapabilitiesOf(setting.Node),
        };
        return drawn with { Meta = meta, WallSkew = TimeSpan.Zero };
    }

    private NodeSight SightOf(SimNode node) =>
        new(node.Index, node.Id, node.IsUp, node.Members ?? MembersSnapshot.Empty, node.Replica?.Pools ?? PoolDirectory.Empty)
        {
            ClusterLevel = node.Replica?.ClusterLevel ?? 0,
            CutOffFrom = [.. Enumerable.Range(0, Nodes.Count).Where(other => _cluster.Network.Cuts.Has(node.Index, other))],
        };

    private void Start(int node)
    {
        if (Nodes[node].IsUp) return;
        Nodes[node].Start();
        _startsUntil[node] = Pace.Ticks + _settling.Ticks;
        _onStarted(Nodes[node]);
    }

    private void Later(TimeSpan after, Action act)
    {
        Pace.KeepRunning(after + _settling);
        _recoversUntil = Math.Max(_recoversUntil, Pace.Ticks + (after + _settling).Ticks);
        _cluster.Post(EventKind.Fault, -1, after, act);
    }

    // Fails the test if a workflow method is blocked. The exception stops the driver, which passes it to every waiting caller.
    private void FailIfBlocked(int node, Notice notice)
    {
        if (notice is not TaskMoved { State: TaskState.RetryWait } moved || CodesOfFaults.Contains(moved.ErrorCode)) return;
        if (Nodes[node].Replica?.Outlook.WhyBlocked(moved.Workflow) is { } why) throw new InvalidOperationException(why);
    }

    // Only notices about tasks, workflows and schedules are logged. Each skip in time looks like a pause to the nodes, so their other
    // notices would be misleading.
    private void LogTo(ILoggerFactory loggers)
    {
        var logs = Nodes.Select(node => NodeLogging.LogOf(loggers, node.Id, isInApplication: true)).ToList();
        _cluster.Notices.Watch = (node, notice) =>
        {
            if (notice is TaskMoved or AttemptLost or WorkflowEnded or WinnerFlipped or KeyYielded or TasksUnserved or ScheduleNotice)
                logs[node].Notice(notice);
        };
    }
}
