using Swim.Core.Contract;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Kernel;

/// <summary>
/// The state core of a node. It stores the cells (the units of replicated state) of the node's buckets, replicates and repairs them, and
/// plans their workflows. It is synchronous and deterministic, and each turn (a batch of inputs) ends with a log record. <c>StateKernel</c>
/// drives it, and holds its outputs until that record is durable.
/// </summary>
internal sealed class ReplicaCore : ReplicaView
{
    private readonly ReplicaInputs _inputs;
    private readonly FullDiskInputs _fullDisk;
    private readonly Checkpointer _checkpointer;

    /// <summary>Creates an empty core.</summary>
    public ReplicaCore(ReplicaSettings settings, Prng prng)
        : this(settings, prng, withArchived: static bucket => bucket)
    {
    }

    /// <summary>
    /// Creates a core whose view also shows archived cells. <paramref name="withArchived"/> returns a copy of a bucket that includes them.
    /// </summary>
    internal ReplicaCore(ReplicaSettings settings, Prng prng, Func<Bucket, Bucket> withArchived)
        : base(new ReplicaComponents(settings, prng), withArchived)
    {
        Keeper = new RingKeeper(settings.Self, settings.ClusterId, settings.Replicas, settings.Ring);
        _inputs = Components.Inputs;
        _fullDisk = new FullDiskInputs(Components, _inputs);
        _checkpointer = new Checkpointer(Store);
    }

    /// <summary>Computes the placements (the owners of each bucket) that are passed to <see cref="OnPlacement"/>.</summary>
    public RingKeeper Keeper { get; }

    /// <summary>
    /// Receives the contents of a quarantined log, which is a log that the node set aside when it was removed from the cluster and
    /// rejoined. The core looks in it for data that no other node has. Use it before <see cref="BeginUnreplicatedData"/>.
    /// </summary>
    public LogReceiver AsideReceiver => Replicator.UnreplicatedData.Receiver;

    /// <summary>Signals that all quarantined logs have been read. Call it before <see cref="Start"/>.</summary>
    public void BeginUnreplicatedData() => Replicator.UnreplicatedData.FinishLoading();

    /// <summary>
    /// Registers the history files (archives of finished workflows) in the node's directory. Call it before the log is opened.
    /// </summary>
    public void ReadHistoryFrom(IDisk disk) => Store.ReadHistoryFrom(disk);

    /// <summary>Restores the node's metadata from the log's checkpoint. Call it before restoring any bucket or record.</summary>
    public void RecoverMeta(ReadOnlyMemory<byte> meta) => Store.RecoverMeta(meta);

    /// <summary>Restores the state of one bucket from the log's checkpoint. Call it before replaying records.</summary>
    public void RecoverBlock(ReadOnlyMemory<byte> block) => Store.RecoverBlock(block);

    /// <summary>Replays one log record. Call it for each record in order, before <see cref="Start"/>.</summary>
    public void Recover(ReadOnlyMemory<byte> record) => Store.Recover(record);

    /// <summary>
    /// Reports that a part of a bucket's state on disk is unreadable. Repair fetches it from the peers like any other difference. The node
    /// also takes a new writer ID, because it no longer knows which writes it has made.
    /// </summary>
    public void LoseBlock(int bucket) => Store.OnBucketDamaged(bucket);

    /// <summary>
    /// Like <c>LoseBlock</c>, but for all buckets. Call it if a part of the log is unreadable, and the buckets that it changed are unknown.
    /// </summary>
    public void LoseAll() => Store.OnAllDamaged();

    /// <summary>
    /// Rediscovers the archived workflows of damaged buckets in the history files, and returns their number. It is only for a node without
    /// another owner to repair from, and must be called after the log is opened.
    /// </summary>
    internal long RebuildIndex(IDisk disk) =>
        new ArchiveIndexRebuilder(Store, new HistoryDisk(disk, Store.Resources.Shares.OfPackCache)).Run();

    /// <inheritdoc cref="Scheduling.LimitOwner.RestoreStarts"/>
    internal bool RestoreRateStarts(Now now, ReadOnlyMemory<byte> content) =>
        Components.Planner.Waiting.LimitOwner.RestoreStarts(now, content);

    /// <summary>Starts the core, after recovery.</summary>
    public void Start(Now now, Outbox outbox) => _inputs.Start(now, outbox);

    /// <summary>Handles a change of the members or owners. The core takes part in the cluster from the first call on.</summary>
    public void OnPlacement(Now now, PlacementView placement, Outbox outbox) => _inputs.OnPlacement(now, placement, outbox);

    /// <summary>
    /// Handles a message from another node in a turn of its own. A malformed cell is rejected without affecting the rest of the message.
    /// </summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message, Outbox outbox) => _inputs.OnMessage(now, from, message, outbox);

    /// <summary>Handles a client's command in a turn of its own. The command gets exactly one reply.</summary>
    public void OnCommand(Now now, long commandId, Command command, Outbox outbox) => _inputs.OnCommand(now, commandId, command, outbox);

    /// <summary>
    /// True if inputs have been handled whose log record hasn't been created yet. Their outputs must stay in the outbox until it is.
    /// </summary>
    internal bool HasOpenTurn => _inputs.HasOpenTurn;

    /// <summary>Like <see cref="OnMessage"/>, but planning and the log record may be deferred until <see cref="EndTurn"/>.</summary>
    internal void JoinTurn(Now now, NodeId from, PeerMessage message, Outbox outbox) => _inputs.JoinTurn(now, from, message, outbox);

    /// <summary>Like <c>OnCommand</c>, but planning and the log record may be deferred until <c>EndTurn</c>.</summary>
    internal void JoinTurn(Now now, long commandId, Command command, Outbox outbox) => _inputs.JoinTurn(now, commandId, command, outbox);

    /// <summary>Plans the workflows that the turn's inputs have changed, and creates the log record.</summary>
    internal void EndTurn(Now now, Outbox outbox) => _inputs.EndTurn(now, outbox);

    /// <summary>Closes this planner's circuit breakers of a category. It writes nothing, and the next turn plans the woken tasks.</summary>
    internal List<BreakerLook> CloseBreakers(Now now, string @namespace, string category, Outbox outbox)
    {
        if (Placement is null) return [];
        _inputs.Begin(now, outbox);
        return Components.Planner.Waiting.Breakers.Close(@namespace, category);
    }

    /// <inheritdoc cref="FileEraser.Request"/>
    internal ErasureProgress RequestErasure(string requestId) => Components.History.Eraser.Request(requestId);

    /// <inheritdoc cref="Scheduling.LimitHandover.Stop"/>
    internal bool HandOverLimits() => Components.Planner.Waiting.LimitHandover.Stop();

    /// <inheritdoc cref="Repairer.AwaitsResponse"/>
    internal bool AwaitsResponse(NodeId peer, RepairAsk ask) =>
        DeletionFetcher.IsRequest(ask) || Replicator.Repairer.AwaitsResponse(peer, ask);

    /// <summary>Handles a timer that is due.</summary>
    public void OnTimer(Now now, NodeTimer timer, Outbox outbox) => _inputs.OnTimer(now, timer, outbox);

    /// <summary>
    /// Gives the index of the history files its swap file. Call it before the log is opened. The host disposes of the file.
    /// </summary>
    public void SwapIndexTo(IndexSwap swap) => Store.Resources.IndexPages.Swap = swap;

    /// <summary>Handles the completion of a job on the history files.</summary>
    public void OnHistoryDone(Now now, HistoryDone done, Outbox outbox) => _inputs.OnHistoryDone(now, done, outbox);

    /// <summary>
    /// Reports whether the disk has only enough free space left for deleting data. While that is so, new workflows are rejected.
    /// </summary>
    public void OnDiskShort(bool isShort) => Components.Writes.Memory.IsDiskShort = isShort;

    /// <summary>Sets <see cref="Readiness.IsSearchingForPeers"/>. Deferred work is planned at the next <see cref="OnPlacement"/>.</summary>
    internal void SetSearchingForPeers(bool isSearching) => Replicator.Readiness.IsSearchingForPeers = isSearching;

    /// <summary>Sets <see cref="FirstContact.UsesTls"/>.</summary>
    internal void SetUsesTls(bool usesTls) => Replicator.Readiness.FirstContact.UsesTls = usesTls;

    /// <summary>Records the round-trip time of a probe to a member.</summary>
    public void OnRoundTrip(NodeId node, TimeSpan took)
    {
        Components.Planner.Waiting.Offers.OnRoundTrip(node, took);
        Replicator.Readiness.FirstContact.OnProbeAnswered();
        Components.Minority.OnProbeAnswered(node);
    }

    /// <summary>
    /// Returns the next piece of a checkpoint that covers the log up to the given position. If no checkpoint is in progress, this starts
    /// one.
    /// </summary>
    public CheckpointPiece NextPiece(long position)
    {
        if (!_checkpointer.IsInProgress) _checkpointer.Begin(position);
        return _checkpointer.Next(position);
    }

    /// <summary>Ends the current checkpoint, which was either completed or abandoned.</summary>
    public void EndCheckpoint(bool isCompleted) => _checkpointer.End(isCompleted);

    /// <summary>
    /// Stops writing, because the disk is full. <paramref name="isDurable"/> tells whether the log has every change of a bucket.
    /// </summary>
    public void StandStill(Now now, Func<int, bool> isDurable, Outbox outbox) => _fullDisk.Begin(now, isDurable, outbox);

    /// <summary>Resumes normal operation, after the disk has space for log records again.</summary>
    public void GoOn(Now now, Outbox outbox) => _fullDisk.End(now, outbox);

    /// <summary>Replaces <see cref="OnPlacement"/> while the disk is full.</summary>
    public void SeePlacement(PlacementView placement) => _fullDisk.OnPlacement(placement);

    /// <summary>Replaces <see cref="OnMessage"/> while the disk is full. Only the messages that reads need are handled.</summary>
    public void TakeRead(Now now, NodeId from, PeerMessage message, Outbox outbox) => _fullDisk.OnMessage(now, from, message, outbox);

    /// <summary>Replaces <see cref="OnCommand"/> while the disk is full. Reads are served, and writes are rejected.</summary>
    public void AnswerRead(Now now, long commandId, Command command, Outbox outbox) => _fullDisk.OnCommand(now, commandId, command, outbox);

    /// <summary>Replaces <see cref="OnTimer"/> while the disk is full. All timers except the periodic tick are deferred.</summary>
    public void KeepTimer(Now now, NodeTimer timer, Outbox outbox) => _fullDisk.OnTimer(now, timer, outbox);
}
