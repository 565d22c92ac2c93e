using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// The context of the current turn, which is the batch of inputs that the state core is handling. It provides the current time, the current
/// placement, and the outbox for messages and other outputs. One instance is shared by all components of a node, and is updated for each
/// input.
/// </summary>
internal sealed class TurnContext(ReplicaSettings settings, Prng prng)
{
    private Func<int, bool>? _isBucketDurable;

    public ReplicaSettings Settings => settings;

    public NodeId Self => settings.Self;

    public Prng Prng => prng;

    public Now Now { get; private set; }

    public Outbox Outbox { get; private set; } = null!;

    /// <summary>
    /// The current owners of all buckets. It is null until the node has joined the cluster, and no input is handled before that.
    /// </summary>
    public PlacementView Placement { get; private set; } = null!;

    /// <summary>The messages that this node has sent to itself, to be delivered within the same turn.</summary>
    public Queue<PeerMessage> LocalMessages { get; } = [];

    /// <summary>True while the disk is full. Nothing may be written then.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>
    /// True if a timer started this turn. Long-running work continues only in such turns, so that the inputs between them are handled
    /// quickly.
    /// </summary>
    public bool IsTimerTurn { get; set; }

    /// <summary>
    /// True from when this node finds that it reaches no majority of three or more members, until it has repaired with a majority or may
    /// decide alone. The others may be running, so this node must do nothing that overrides them. See <see cref="MinorityMonitor"/>.
    /// </summary>
    public bool IsInMinority => Minority is not null;

    /// <summary>This node's side while <see cref="IsInMinority"/> is true, and otherwise null.</summary>
    public MinoritySide? Minority { get; set; }

    /// <summary>The members that may have acted alone since this node's graceful shutdown, and that it still waits for.</summary>
    public IReadOnlyList<NodeId> AwaitedSurvivors { get; set; } = [];

    public void Begin(Now now, Outbox outbox) => (Now, Outbox) = (now, outbox);

    public void SetPlacement(PlacementView placement) => Placement = placement;

    /// <summary>
    /// Records that the disk is full. <paramref name="isDurable"/> tells whether the log has everything that is in memory for a bucket.
    /// </summary>
    public void OnDiskFull(Func<int, bool> isDurable) => (IsDiskFull, _isBucketDurable) = (true, isDurable);

    public void OnDiskFree() => IsDiskFull = false;

    /// <summary>
    /// Returns true if the bucket's state may be revealed. While the disk is full, that requires all of its changes to be in the log.
    /// </summary>
    public bool MayServeReads(int bucket) => !IsDiskFull || _isBucketDurable!(bucket);

    /// <summary>Returns true if this node is the workflow's planner, which schedules its tasks.</summary>
    public bool Plans(WorkflowCells workflow) => Placement.Plans(workflow.Bucket);

    /// <summary>Returns true if the bucket's writes spread by gossip instead of by a push to each owner.</summary>
    public bool UsesGossip(int bucket) => bucket == Buckets.System || settings.Replicas > ReplicaSettings.PushedOwnersMax;

    public void Send(NodeId to, PeerMessage message) => Outbox.Add(new SendToPeer(to, message));

    /// <summary>
    /// Sends a message about a command. If the command came from this node's API (<paramref name="isFromLocalApi"/>) and this node also
    /// serves it, the message doesn't wait for the disk. That is safe, because its effects come later in the same log.
    /// </summary>
    public void Send(NodeId to, PeerMessage message, bool isFromLocalApi)
    {
        if (isFromLocalApi && to == Self && !IsDiskFull) LocalMessages.Enqueue(message);
        else Send(to, message);
    }
}
