using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>The input that the state core is handling: when it came, how the cluster looks then, and where its outputs go.</summary>
internal sealed class ReplicaCall(ReplicaSettings settings, Prng prng)
{
    private Func<int, bool>? _isDurable;

    public ReplicaSettings Settings => settings;

    public NodeId Self => settings.Self;

    public Prng Prng => prng;

    public Now Now { get; private set; }

    public Outbox Outbox { get; private set; } = null!;

    /// <summary>Null until the node takes part; nothing is handled before.</summary>
    public Placement Placement { get; private set; } = null!;

    /// <summary>What this node says to itself within the turn.</summary>
    public Queue<PeerMessage> Own { get; } = [];

    /// <summary>While it is, nothing may be written.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>Work that takes many steps goes on only in such turns, so that the inputs between them are quick.</summary>
    public bool IsTimerTurn { get; set; }

    public void Begin(Now now, Outbox outbox) => (Now, Outbox) = (now, outbox);

    public void See(Placement placement) => Placement = placement;

    /// <summary><paramref name="isDurable"/> says whether the log has all that is held of a bucket.</summary>
    public void OnDiskFull(Func<int, bool> isDurable) => (IsDiskFull, _isDurable) = (true, isDurable);

    public void OnDiskFree() => IsDiskFull = false;

    /// <summary>True where what is held of the bucket may be told.</summary>
    public bool MayTell(int bucket) => !IsDiskFull || _isDurable!(bucket);

    /// <summary>True where this node may plan workflows of the bucket, in a cluster of that language level.</summary>
    public bool PlansSomeOf(int bucket, int level) => level == 0 ? Placement.Plans(bucket) : Placement.Acts(bucket);

    /// <summary>True where this node plans the workflow: it is the first acting owner that can read it.</summary>
    public bool Plans(WorkflowCells workflow) => MayPlan(workflow.Bucket) && Placement.PlannerOf(workflow.Bucket, workflow.Level) == Self;

    // Saves reading the definition, where an owner before this node can read whatever this node can.
    private bool MayPlan(int bucket) => Placement.PlannerOf(bucket, Placement.LevelOf(Self)) == Self;

    /// <summary>True for a bucket whose writes spread by gossip.</summary>
    public bool Gossips(int bucket) => bucket == Buckets.System || settings.Replicas > ReplicaSettings.PushedOwnersMax;

    public void Send(NodeId to, PeerMessage message) => Outbox.Add(new SendToPeer(to, message));

    /// <summary>
    /// A message about a command. If that <paramref name="isOfApi"/> and this node serves it, it does not wait for the disk: whatever it
    /// leads to stands later in the same log.
    /// </summary>
    public void Send(NodeId to, PeerMessage message, bool isOfApi)
    {
        if (isOfApi && to == Self && !IsDiskFull) Own.Enqueue(message);
        else Send(to, message);
    }
}
