using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Disk;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// One process of a simulated node, from its start until it crashes or leaves. It creates the hosts of the membership core and the state
/// kernel, and connects them as a real node does.
/// </summary>
internal sealed class SimProcess
{
    private static readonly TimeSpan LeavePollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FarewellPollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan FarewellWaitMax = TimeSpan.FromSeconds(2);
    private readonly SimDisk _disk;
    private readonly NodeClock _clock;

    /// <summary>Creates the process from the contents of the disk. <paramref name="processNumber"/> counts the node's starts.</summary>
    public SimProcess(NodeSetup setup, MachineClock machine, ulong processNumber, SimWorld world, SimStorage storage)
    {
        _disk = storage.Disk;
        Level = setup.Meta.Level;

        // The monotonic clock starts at an arbitrary but reproducible value.
        var originTicks = (long)(StableHash.Of(setup.Id.Value, (ulong)world.Timeline.Ticks, world.Seed) >> 20);
        var clock = _clock = new NodeClock(world.Timeline, machine, originTicks);
        Membership = new MembershipHost(setup, processNumber, Life, clock, world, _disk);
        State = new StateHost(setup, processNumber, Life, clock, world, storage);
        State.Replica.WatchWrites((cell, now) =>
        {
            var id = cell.Key.Workflow;
            var stored = State.Replica.FindInMemory(Buckets.BucketOf(id.Place))?.Find(id)?.OriginalOf(cell);
            if (stored is null) world.Observers.OnWriting(setup.Index, cell, now);
            else world.Observers.OnReissuing(stored, cell);
        });
        Membership.OnMembers = State.OnMembers;
        Membership.OnRoundTrip = State.Replica.OnRoundTrip;
        Membership.OnDropped = id => State.HandleCommand(new RemoveMemberCommand(id, Force: true), static _ => { });
        State.OnRemovals = Membership.OnRemovals;
        State.OnLevelRaised = Membership.OnLevelRaised;
        State.OnSettled = Membership.AnnounceSettled;
        if (world.Discovery is not null && setup.Meta.IsEphemeral)
            State.Discovery = Membership.Discovery = new DiscoveryHost(setup, world, this);
    }

    /// <summary>The lifetime of the process, to which its scheduled events are tied.</summary>
    public ProcessLife Life { get; } = new();

    /// <summary>The language level that this process supports.</summary>
    public int Level { get; }

    /// <summary>The current time on the process's clocks.</summary>
    public Now Now => _clock.Now;

    /// <summary>The host of the membership core.</summary>
    public MembershipHost Membership { get; }

    /// <summary>The host of the state kernel, which stores workflows and runs tasks.</summary>
    public StateHost State { get; }

    /// <summary>Starts both hosts.</summary>
    public void Start()
    {
        State.Start();
        Membership.Start();
    }

    /// <summary>True while the process is handing over its data in order to leave the cluster.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>
    /// Starts leaving the cluster. <paramref name="onLeft"/> is called after the node has handed over its data and announced its
    /// departure, or at <paramref name="latestTicks"/> if the handover takes longer.
    /// </summary>
    public void BeginLeaving(SimWorld world, int node, Action onLeft, long latestTicks = long.MaxValue)
    {
        if (IsLeaving) return;
        IsLeaving = true;
        State.Stop();
        Membership.AnnounceLeaving();
        Poll();

        void Poll() => world.Timeline.After(LeavePollInterval, new SimEvent(EventKind.StateTimer, node, Life, default, () =>
        {
            if ((!State.IsHandoverComplete || !Membership.IsAnnouncementReceived) && world.Timeline.Ticks < latestTicks)
            {
                Poll();
                return;
            }

            HandOverLimits(world, node, () =>
            {
                Membership.Leave();
                onLeft();
            });
        }));
    }

    /// <summary>
    /// Hands over the counts of limits, as a real node does before it stops or leaves. <paramref name="then"/> is called when the other
    /// members have them, or after two seconds.
    /// </summary>
    public void HandOverLimits(SimWorld world, int node, Action then)
    {
        var latestTicks = world.Timeline.Ticks + FarewellWaitMax.Ticks;
        Poll();

        void Poll()
        {
            if (State.Replica.HandOverLimits() || world.Timeline.Ticks >= latestTicks) then();
            else world.Timeline.After(FarewellPollInterval, new SimEvent(EventKind.StateTimer, node, Life, default, Poll));
        }
    }

    /// <summary>Ends the process immediately, without notifying other nodes.</summary>
    public void End(bool losesPower)
    {
        Life.IsOver = true;
        State.End(_disk, losesPower);
    }
}
