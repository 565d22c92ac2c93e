using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Ownership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Sealing;
using Swim.Core.Storage;

namespace Swim.Core.Kernel;

/// <summary>
/// The state core of a node: the cells of its buckets, their spread and repair, and the planning of their workflows. Synchronous
/// and deterministic; a turn of inputs ends with a record for the log. Its outputs are held until that record is durable.
/// </summary>
public sealed class ReplicaCore : ReplicaView
{
    private readonly ReplicaInputs _inputs;
    private readonly FullDiskInputs _fullDisk;
    private readonly Checkpointer _checkpointer;

    /// <summary>A core that holds nothing yet.</summary>
    public ReplicaCore(ReplicaSettings settings, Prng prng)
        : this(settings, prng, withPacks: static bucket => bucket)
    {
    }

    /// <summary>A core whose view also shows sealed cells: <paramref name="withPacks"/> returns a copy of a bucket that has them.</summary>
    internal ReplicaCore(ReplicaSettings settings, Prng prng, Func<Bucket, Bucket> withPacks)
        : base(new ReplicaParts(settings, prng), withPacks)
    {
        Keeper = new RingKeeper(settings.Self, settings.ClusterId, settings.Replicas, settings.Ring);
        _inputs = Parts.Inputs;
        _fullDisk = new FullDiskInputs(Parts, _inputs);
        _checkpointer = new Checkpointer(Store);
    }

    /// <summary>Makes the placements that <see cref="OnPlacement"/> is told of.</summary>
    public RingKeeper Keeper { get; }

    /// <summary>Takes in a log that was put aside; before <see cref="BeginUnreplicatedData"/>.</summary>
    public LogReceiver AsideReceiver => Replicator.Lost.Receiver;

    /// <summary>All logs that were put aside are taken in; before <see cref="Start"/>.</summary>
    public void BeginUnreplicatedData() => Replicator.Lost.Begin();

    /// <summary>Takes note of the history files in the node's directory; before its log is opened.</summary>
    public void ReadHistoryFrom(IDisk disk) => Store.ReadHistoryFrom(disk);

    /// <summary>Takes in what the log's checkpoint says of the node; before all else.</summary>
    public void RecoverMeta(ReadOnlyMemory<byte> meta) => Store.RecoverMeta(meta);

    /// <summary>Takes in the state of one bucket from the log's checkpoint; before the records.</summary>
    public void RecoverBlock(ReadOnlyMemory<byte> block) => Store.RecoverBlock(block);

    /// <summary>Takes in one record of the log; in order, before <see cref="Start"/>.</summary>
    public void Recover(ReadOnlyMemory<byte> record) => Store.Recover(record);

    /// <summary>
    /// A part of a bucket's state on the disk cannot be read. Peers are asked for it like for any other difference, and
    /// this node writes under a new id, as it no longer knows which writes of its own it made.
    /// </summary>
    public void LoseBlock(int bucket) => Store.LoseBlock(bucket);

    /// <summary>As above, for every bucket there may be: a part of the log cannot be read, and nobody knows what it told of.</summary>
    public void LoseAll() => Store.LoseAll();

    /// <summary>
    /// Finds the sealed workflows of damaged buckets in the history files again, and gives their number. Only for a node without another
    /// owner, after its log was opened.
    /// </summary>
    internal long RebuildIndex(IDisk disk) => new IndexRebuild(Store, new HistoryDisk(disk, Store.Commons.Shares.OfPackCache)).Run();

    /// <summary>Begins.</summary>
    public void Start(Now now, Outbox outbox) => _inputs.Start(now, outbox);

    /// <summary>The members changed; the first call makes the node take part.</summary>
    public void OnPlacement(Now now, Placement placement, Outbox outbox) => _inputs.OnPlacement(now, placement, outbox);

    /// <summary>Another node said something; a malformed part of it is refused alone.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox) => _inputs.OnMessage(now, from, message, outbox);

    /// <summary>Someone outside asks something; answered exactly once.</summary>
    public void OnCommand(Now now, long commandId, Command command, Outbox outbox) => _inputs.OnCommand(now, commandId, command, outbox);

    /// <summary>True while inputs were taken in whose record is not made yet. Their outputs must stay in the outbox until it is.</summary>
    internal bool HasOpenTurn => _inputs.HasOpenTurn;

    /// <summary>As <see cref="OnMessage"/>, but planning and the record may wait for <see cref="EndTurn"/>.</summary>
    internal void JoinTurn(Now now, NodeId from, PeerMessage message, Outbox outbox) => _inputs.JoinTurn(now, from, message, outbox);

    /// <summary>The same for a command.</summary>
    internal void JoinTurn(Now now, long commandId, Command command, Outbox outbox) => _inputs.JoinTurn(now, commandId, command, outbox);

    /// <summary>Plans what the inputs of the turn have changed, and makes the record.</summary>
    internal void EndTurn(Now now, Outbox outbox) => _inputs.EndTurn(now, outbox);

    /// <summary>A timer is due.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox) => _inputs.OnTimer(now, timer, outbox);

    /// <summary>Gives the index of history files its swap file; before the log is opened. The host disposes of it.</summary>
    public void SwapIndexTo(IndexSwap swap) => Store.Commons.Index.Swap = swap;

    /// <summary>A job on history files is done.</summary>
    public void OnHistoryDone(Now now, HistoryDone done, Outbox outbox) => _inputs.OnHistoryDone(now, done, outbox);

    /// <summary>The disk has only the room that deleting needs, or more again. Meanwhile new workflows are refused.</summary>
    public void OnDiskShort(bool isShort) => Parts.Writes.Memory.IsDiskShort = isShort;

    /// <summary>Sets <see cref="Readiness.IsSearchingForPeers"/>. Deferred work is planned at the next <see cref="OnPlacement"/>.</summary>
    internal void SetSearchingForPeers(bool isSearching) => Replicator.Readiness.IsSearchingForPeers = isSearching;

    /// <summary>A probe of that member was answered after so long.</summary>
    public void OnRoundTrip(NodeId node, TimeSpan took) => Parts.Planner.Waiting.Offers.OnRoundTrip(node, took);

    /// <summary>The next piece of a checkpoint of all that the records up to that position wrote; the first one begins a round.</summary>
    public CheckpointPiece NextPiece(long position)
    {
        if (!_checkpointer.IsUnderWay) _checkpointer.Begin(position);
        return _checkpointer.Next(position);
    }

    /// <summary>The round of the last piece is over.</summary>
    public void EndCheckpoint(bool isCompleted) => _checkpointer.End(isCompleted);

    /// <summary>The disk is full. <paramref name="isDurable"/>: whether the log has all that is held of a bucket.</summary>
    public void StandStill(Now now, Func<int, bool> isDurable, Outbox outbox) => _fullDisk.Begin(now, isDurable, outbox);

    /// <summary>The disk takes records again.</summary>
    public void GoOn(Now now, Outbox outbox) => _fullDisk.End(now, outbox);

    /// <summary>In the place of <see cref="OnPlacement"/> while the disk is full.</summary>
    public void SeePlacement(Placement placement) => _fullDisk.OnPlacement(placement);

    /// <summary>In the place of <see cref="OnMessage"/> while the disk is full.</summary>
    public void TakeRead(Now now, NodeId from, PeerMessage message, Outbox outbox) => _fullDisk.OnMessage(now, from, message, outbox);

    /// <summary>In the place of <see cref="OnCommand"/> while the disk is full.</summary>
    public void AnswerRead(Now now, long commandId, Command command, Outbox outbox) => _fullDisk.OnCommand(now, commandId, command, outbox);

    /// <summary>In the place of <see cref="OnTimer"/> while the disk is full.</summary>
    public void KeepTimer(Now now, NodeTimer timer, Outbox outbox) => _fullDisk.OnTimer(now, timer, outbox);
}
