using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Core.Placement;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.State;

namespace Swim.Core.Kernel;

/// <summary>
/// Joins a node's two state machines: <c>ReplicaCore</c>, which stores and plans workflows, and <c>SchedulerCore</c>, which runs tasks. It
/// holds the replica's outputs until the log position that they depend on is durable, and delivers the node's messages to itself
/// internally. The real node and the simulator use it in the same way: the host passes in an input, and then takes outputs until there are
/// none.
/// </summary>
/// <remarks>
/// A turn is a batch of inputs that share one round of planning and usually one log record. It has these steps:
/// <list type="number">
/// <item>The host passes inputs to <c>StateKernel.OnCommand</c>, <c>StateKernel.OnMessage</c> and the other handlers.
/// <c>ReplicaCore.JoinTurn</c> applies a command or a frequent message immediately, but its outputs stay in the replica's outbox. Any other
/// input for the replica ends the open turn first.</item>
/// <item>The host calls <c>StateKernel.EndTurn</c>, in which <c>SchedulerCore.EndTurn</c> grants the free slots. Without
/// <c>HasLongTurns</c>, this happens after every input.</item>
/// <item><c>ReplicaInputs.End</c> plans the changed workflows, assigns slots, prepares the replies and creates the log record.</item>
/// <item><c>StateKernel.Collect</c> numbers the record, and queues it for the host as a <see cref="Persist"/> output. Messages and replies
/// go to <c>HeldOutputs.Hold</c>, with the position of the latest record.</item>
/// <item>The host takes the outputs with <c>StateKernel.TryTake</c>, syncs the log, and calls <c>StateKernel.OnPersisted</c>.</item>
/// <item><c>StateKernel.Release</c> queues the held outputs that are now durable. A message to this node itself becomes a new input.</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>No message or reply of the replica leaves before all earlier log records are durable, even if its turn wrote nothing. While the
/// disk is full, the replica reveals only durable state instead.</item>
/// <item>Log records, <see cref="SetTimer"/>, <see cref="Notice"/> and <see cref="HistoryJob"/> outputs never wait. Neither do the outputs
/// of the scheduler, such as <see cref="StartTask"/> and <see cref="StopTask"/>, because it stores nothing.</item>
/// <item>Records are numbered in the order in which they are queued, continuing from the recovered log. <c>Durable</c> never exceeds
/// <c>Appended</c>.</item>
/// <item>Each command gets exactly one <see cref="Answer"/>, and a <see cref="SendToPeer"/> output is always for another node.</item>
/// <item>The kernel isn't thread-safe, so a single loop must own it.</item>
/// </list>
/// </remarks>
internal sealed class StateKernel(NodeId self, ReplicaCore replica, SchedulerCore scheduler)
{
    // The placement that the scheduler was last given.
    private PlacementView? _schedulerPlacement;

    private readonly Outbox _replicaOutbox = new();
    private readonly Outbox _schedulerOutbox = new();
    private readonly HeldOutputs _held = new();
    private readonly Queue<Output> _readyOutputs = new();
    private readonly Queue<PeerMessage> _toSelf = new();

    // The position of the last record that changed each bucket, and of the last record that doesn't name its buckets.
    private readonly long[] _lastRecordOfBucket = new long[Buckets.CountOfAll];
    private long _lastRecordOfAllBuckets;

    /// <summary>
    /// True if the host passes several inputs and then calls <see cref="EndTurn"/>, so that they share one round of planning, one record
    /// and one push to each peer. The default is false, which makes each input a turn.
    /// </summary>
    public bool HasLongTurns { get; init; }

    /// <summary>The position of the last record that was queued for the log.</summary>
    public long Appended { get; private set; }

    /// <summary>The position up to which the log is durable.</summary>
    public long Durable => _held.Durable;

    /// <summary>True when a leaving node has handed over all state, has no task or unreported outcome, and has synced its log.</summary>
    public bool HasLeftNothing => replica.IsHandedOver && scheduler.IsIdle && !replica.HasOpenTurn && Appended == Durable;

    /// <summary>Receives the contents of the log during recovery, before <see cref="Start"/>.</summary>
    public LogReceiver Receiver => new(Recover)
    {
        OnMeta = replica.RecoverMeta,
        OnBlock = (_, block) => replica.RecoverBlock(block),
        OnDamagedBucket = replica.LoseBlock,
        OnAllDamaged = replica.LoseAll,
    };

    /// <summary>
    /// Reports that the log was opened, and that its last record has this position, whether or not that record was replayed.
    /// </summary>
    public void OnRecovered(long position)
    {
        Appended = position;
        _held.OnPersisted(position);
    }

    /// <summary>
    /// Returns the next piece of a checkpoint, which the host queues in order with log records. Call it when a checkpoint is due, and after
    /// each piece is written. The turn must have ended, and its record must already be queued.
    /// </summary>
    public CheckpointPiece NextPiece()
    {
        Invariant.Holds(!replica.HasOpenTurn, "a checkpoint has no cell that the log lacks");
        return replica.NextPiece(Appended);
    }

    /// <summary>Reports that the checkpoint was completed or abandoned.</summary>
    public void OnCheckpointEnded(bool isCompleted) => replica.EndCheckpoint(isCompleted);

    /// <summary>Starts both cores, after the log has been recovered.</summary>
    public void Start(Now now)
    {
        scheduler.DefersGrants = true;
        replica.Start(now, _replicaOutbox);
        AfterReplica(now);
        scheduler.Start(now, _schedulerOutbox);
        AfterScheduler(now);
    }

    /// <summary>Handles a change of the member list.</summary>
    public void OnMembers(Now now, MembersSnapshot members)
    {
        EndReplicaTurn(now);
        ApplyPlacement(now, replica.Keeper.OnMembers(now, members));
    }

    private void ApplyPlacement(Now now, PlacementView placement)
    {
        EndReplicaTurn(now);
        UpdateScheduler(now, placement);

        // `StandsStill` means that the disk is full. The replica then has a separate method for each kind of input, which writes nothing.
        if (replica.StandsStill) replica.SeePlacement(placement);
        else replica.OnPlacement(now, placement, _replicaOutbox);
        AfterReplica(now);
    }

    /// <summary>Handles a message from another node.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message)
    {
        Deliver(now, from, message);
        AfterInput(now);
    }

    /// <summary>Handles a client's command. Exactly one <see cref="Answer"/> with this ID follows.</summary>
    public void OnCommand(Now now, long id, Command command)
    {
        if (replica.StandsStill) replica.AnswerRead(now, id, command, _replicaOutbox);
        else replica.JoinTurn(now, id, command, _replicaOutbox);
        AfterReplica(now);
    }

    /// <summary>Stops or resumes starting tasks. The host must also announce the change through membership.</summary>
    public void Drain(Now now, bool isDraining)
    {
        scheduler.Drain(isDraining, _schedulerOutbox);
        AfterScheduler(now);
    }

    /// <summary>Closes this node's circuit breakers of a category, and returns their previous states.</summary>
    internal List<BreakerLook> CloseBreakers(Now now, string @namespace, string category)
    {
        EndReplicaTurn(now);
        var previous = replica.CloseBreakers(now, @namespace, category, _replicaOutbox);
        AfterReplica(now);
        return previous;
    }

    /// <summary>Handles the outcome of an attempt that this node started.</summary>
    public void OnTaskFinished(Now now, AttemptId attempt, AttemptOutcome outcome)
    {
        scheduler.OnTaskFinished(now, attempt, ExtremeNumberGate.Filter(outcome, replica.ClusterLevel), _schedulerOutbox);
        AfterScheduler(now);
    }

    /// <summary>Handles text that an attempt's program has written to one of its output streams.</summary>
    public void OnTaskOutput(Now now, AttemptId attempt, string stream, string text) =>
        scheduler.OnTaskOutput(now, attempt, stream, text, _schedulerOutbox);

    /// <summary>Handles a worker's message on the given connection. Replies are <see cref="WorkerOutput"/>s.</summary>
    public void OnWorker(Now now, long connection, WorkerInput input)
    {
        input = SpellingGate.Filter(ExtremeNumberGate.Filter(input, replica.ClusterLevel), replica.ClusterLevel);
        scheduler.OnWorker(replica.SharedTime(now), connection, input, _schedulerOutbox);
        AfterScheduler(now);
    }

    /// <summary>Handles a timer that is due.</summary>
    public void OnTimer(Now now, NodeTimer timer)
    {
        if (timer.Kind >= SchedulerCore.TimersFrom)
        {
            scheduler.OnTimer(replica.SharedTime(now), timer, _schedulerOutbox);
            AfterScheduler(now);
        }
        else
        {
            EndReplicaTurn(now);
            if (replica.StandsStill) replica.KeepTimer(now, timer, _replicaOutbox);
            else replica.OnTimer(now, timer, _replicaOutbox);
            AfterReplica(now);
            if (replica.Keeper.OnTick(now) is { } placement) ApplyPlacement(now, placement);
        }
    }

    /// <summary>
    /// Reports that the disk is full, or has space again. While it is full, other nodes take over this node's buckets, and running tasks
    /// continue. Reads are answered by other nodes, or from the state that is already durable here.
    /// </summary>
    public void OnDiskFull(Now now, bool isFull)
    {
        if (isFull) EnterDiskFull(now);
        else replica.GoOn(now, _replicaOutbox);
        AfterReplica(now);
    }

    /// <summary>Handles the completion of a <see cref="HistoryJob"/>.</summary>
    public void OnHistoryDone(Now now, HistoryDone done)
    {
        EndReplicaTurn(now);
        replica.OnHistoryDone(now, done, _replicaOutbox);
        AfterReplica(now);
    }

    /// <summary>
    /// Reports that the log is durable up to <paramref name="position"/>, which releases the outputs that were waiting for it.
    /// </summary>
    public void OnPersisted(Now now, long position)
    {
        _held.OnPersisted(position);
        Release();
        AfterInput(now);
    }

    /// <summary>Ends the turn: grants slots, plans, and puts the turn's writes in a log record.</summary>
    public void EndTurn(Now now)
    {
        do
        {
            DeliverToSelf(now);
            scheduler.EndTurn(_schedulerOutbox);
            CollectFromScheduler();
            DeliverToSelf(now);
            EndReplicaTurn(now);
        }
        while (_toSelf.Count > 0 || scheduler.HasDeferredGrants);
    }

    /// <summary>Takes the next output for the host to carry out. Returns false if there is none until the next input.</summary>
    public bool TryTake(out Output? output) => _readyOutputs.TryDequeue(out output);

    private void EnterDiskFull(Now now)
    {
        EndReplicaTurn(now);
        // Held dispatches are dropped, because another planner may run these tasks before the disk has space. If none does, this planner
        // resends them with the same token.
        _held.Withdraw(static output => output is SendToPeer { Message: Dispatch });
        var answers = _held.Withdraw(static output => output is Answer);
        replica.StandStill(now, IsDurable, _replicaOutbox);
        foreach (var answer in answers.Cast<Answer>())
        {
            // A reply from another node is already durable on that node. A local read is answered again from durable state, and a local
            // write gets an error, because its record may never reach the disk.
            if (answer.LocalCommand is not { } command) Emit(answer);
            else if (command.IsRead) replica.AnswerRead(now, answer.CommandId, command, _replicaOutbox);
            else Emit(new Answer(answer.CommandId, DiskFullRejections.StateUnknown));
        }
    }

    private bool IsDurable(int bucket) => _lastRecordOfBucket[bucket] <= Durable && _lastRecordOfAllBuckets <= Durable;

    private void Recover(long position, ReadOnlyMemory<byte> record)
    {
        replica.Recover(record);
        OnRecovered(position);
    }

    private void Deliver(Now now, NodeId from, PeerMessage message)
    {
        if (message.IsForScheduler)
        {
            scheduler.OnMessage(replica.SharedTime(now), from, message, _schedulerOutbox);
            CollectFromScheduler();
            return;
        }

        if (replica.StandsStill) replica.TakeRead(now, from, message, _replicaOutbox);
        else if (message.JoinsTurn) replica.JoinTurn(now, from, message, _replicaOutbox);
        else DeliverInOwnTurn(now, from, message);
        CollectFromReplica(now);
    }

    private void DeliverInOwnTurn(Now now, NodeId from, PeerMessage message)
    {
        EndReplicaTurn(now);
        replica.OnMessage(now, from, message, _replicaOutbox);
    }

    private void EndReplicaTurn(Now now)
    {
        if (!replica.HasOpenTurn) return;
        replica.EndTurn(now, _replicaOutbox);
        CollectFromReplica(now);
    }

    private void AfterReplica(Now now)
    {
        CollectFromReplica(now);
        AfterInput(now);
    }

    private void AfterScheduler(Now now)
    {
        CollectFromScheduler();
        AfterInput(now);
    }

    private void AfterInput(Now now)
    {
        if (HasLongTurns) DeliverToSelf(now);
        else EndTurn(now);
    }

    private void UpdateScheduler(Now now, PlacementView placement)
    {
        _schedulerPlacement = placement;
        scheduler.OnPlacement(now, placement, _schedulerOutbox);
        CollectFromScheduler();
    }

    private void DeliverToSelf(Now now)
    {
        while (_toSelf.TryDequeue(out var message)) Deliver(now, self, message);
    }

    private void CollectFromScheduler() => Collect(_schedulerOutbox, mustHold: false);

    // A turn's outputs wait for its log record. While the disk is full, the core reports only durable state, so nothing is held.
    private void CollectFromReplica(Now now)
    {
        if (replica is { HasOpenTurn: true, StandsStill: false }) return;
        Collect(_replicaOutbox, mustHold: !replica.StandsStill);
        // Clock errors also change the acting owners, and the scheduler must report outcomes to the current ones.
        if (replica.Placement is { } placement && !ReferenceEquals(placement, _schedulerPlacement)) UpdateScheduler(now, placement);
    }

    // Records are numbered first, so that each held output waits for all records of its turn, including those that follow it.
    private void Collect(Outbox outbox, bool mustHold)
    {
        var outputs = outbox.Items;
        if (outputs.Count == 0) return;
        for (var at = 0; at < outputs.Count; at++)
        {
            var output = outputs[at];
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    mustHold || output is not Persist,
                    "a log record comes only from the replica, and never while the disk is full");
            }

            if (output is Persist persist) TrackRecord(++Appended, persist.Buckets);
            if (NeverWaits(output)) _readyOutputs.Enqueue(output);
        }

        var joined = PeerBatch.Combine(outputs);
        for (var at = 0; at < joined.Count; at++)
        {
            var output = joined[at];
            if (NeverWaits(output)) continue;
            if (Assertions.Enabled)
            {
                Assertions.Check(
                    mustHold ? !replica.HasOpenTurn : replica.StandsStill || output is not Answer,
                    "a reply waits for the log record of its turn unless the disk is full");
            }

            if (mustHold) _held.Hold(Appended, output);
            else Emit(output);
        }

        outbox.Clear();
        Release();
    }

    private static bool NeverWaits(Output output) => output is Persist or SetTimer or Notice or HistoryJob;

    private void Release()
    {
        while (_held.TryRelease(out var released))
        {
            if (WithoutAbandonedRequests(released!) is { } output) Emit(output);
        }

        if (Assertions.Enabled)
            Assertions.Check(_held.Count == 0 || Durable < Appended, "outputs are held only while an appended record is not yet durable");
    }

    // While the log is slow, repair requests time out and are repeated before they have left. Together they would exceed the window.
    private Output? WithoutAbandonedRequests(Output output)
    {
        if (output is not SendToPeer { Message: RepairAsk or PeerBatch } send) return output;
        var parts = PeerBatch.PartsOf(send.Message);
        List<PeerMessage>? kept = null;
        for (var at = 0; at < parts.Count; at++)
        {
            if (parts[at] is RepairAsk ask && !replica.AwaitsResponse(send.To, ask)) kept ??= [.. parts.Take(at)];
            else kept?.Add(parts[at]);
        }

        return kept switch
        {
            null => output,
            [] => null,
            [var only] => new SendToPeer(send.To, only),
            _ => new SendToPeer(send.To, new PeerBatch(kept)),
        };
    }

    private void TrackRecord(long position, TouchedBuckets buckets)
    {
        if (buckets.Named is not { } named) _lastRecordOfAllBuckets = position;
        else for (var at = 0; at < named.Count; at++) _lastRecordOfBucket[named[at]] = position;
    }

    private void Emit(Output output)
    {
        if (output is SendToPeer send && send.To == self) _toSelf.Enqueue(send.Message);
        else _readyOutputs.Enqueue(output);
    }
}
