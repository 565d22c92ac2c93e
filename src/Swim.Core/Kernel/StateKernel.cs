using Swim.Core.Api;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Execution;
using Swim.Core.Execution.Workers;
using Swim.Core.Membership;
using Swim.Core.Ownership;
using Swim.Core.Planning;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Storage;

namespace Swim.Core.Kernel;

/// <summary>
/// The state and the scheduling core of one node, joined the same way in the real node and in the simulator: outputs of the
/// persisting core are held until the log position they depend on is durable, and messages to this node itself stay inside.
/// The host gives inputs, then takes outputs until there are none.
/// </summary>
/// <remarks>
/// Given out are <see cref="Persist"/> (positions go on from the recovered records in this order), <see cref="SendToPeer"/> to other nodes,
/// <see cref="SetTimer"/>, <see cref="StartTask"/>, <see cref="StopTask"/>, <see cref="Answer"/>, <see cref="HistoryJob"/>s and
/// <see cref="Notice"/>s.
/// Owned by one loop.
/// </remarks>
public sealed class StateKernel(NodeId self, ReplicaCore replica, SchedulerCore scheduler)
{
    private Placement? _told;

    private readonly Outbox _ofReplica = new();
    private readonly Outbox _ofScheduler = new();
    private readonly HeldOutputs _held = new();
    private readonly Queue<Output> _out = new();
    private readonly Queue<PeerMessage> _toSelf = new();
    private readonly long[] _touched = new long[Buckets.CountOfAll];
    private long _allTouched;
    private long _appended;

    /// <summary>
    /// True where the host gives several inputs and then calls <see cref="EndTurn"/>, so that they share one round of planning, one record
    /// and one push to each peer. Default false: each input is a turn.
    /// </summary>
    public bool HasLongTurns { get; init; }

    /// <summary>The position of the last record given to the log.</summary>
    public long Appended => _appended;

    /// <summary>The position up to which the log is durable.</summary>
    public long Durable => _held.Durable;

    /// <summary>
    /// True when this node leaves and has nothing left: no state that is not with its owners, no task, no end that nobody has committed, and
    /// its disk knows it.
    /// </summary>
    public bool HasLeftNothing => replica.IsHandedOver && scheduler.IsIdle && !replica.HasOpenTurn && Appended == Durable;

    /// <summary>Takes in what is found in the log; before <see cref="Start"/>.</summary>
    public LogReceiver Receiver => new(Recover)
    {
        OnMeta = replica.RecoverMeta,
        OnBlock = (_, block) => replica.RecoverBlock(block),
        OnDamagedBucket = replica.LoseBlock,
        OnAllDamaged = replica.LoseAll,
    };

    /// <summary>The log was opened; its last record has this position, replayed or not.</summary>
    public void OnRecovered(long position)
    {
        _appended = position;
        _held.OnPersisted(position);
    }

    /// <summary>
    /// The next piece of a checkpoint, to be given to the log in turn with the records; to be asked for when one is due and whenever the one
    /// before was written. The turn must have ended, and its record must be with the log.
    /// </summary>
    public CheckpointPiece NextPiece()
    {
        Invariant.Holds(!replica.HasOpenTurn, "a checkpoint has no cell that the log lacks");
        return replica.NextPiece(_appended);
    }

    /// <summary>The last piece was the last of its round, one way or the other.</summary>
    public void OnCheckpointEnded(bool isCompleted) => replica.EndCheckpoint(isCompleted);

    /// <summary>Begins; the log was recovered.</summary>
    public void Start(Now now)
    {
        scheduler.SavesGrants = true;
        replica.Start(now, _ofReplica);
        AfterReplica(now);
        scheduler.Start(now, _ofScheduler);
        AfterScheduler(now);
    }

    /// <summary>The members changed.</summary>
    public void OnMembers(Now now, MembersSnapshot members)
    {
        CloseReplica(now);
        Place(now, replica.Keeper.OnMembers(now, members));
    }

    private void Place(Now now, Placement placement)
    {
        CloseReplica(now);
        Tell(now, placement);
        if (replica.StandsStill) replica.SeePlacement(placement);
        else replica.OnPlacement(now, placement, _ofReplica);
        AfterReplica(now);
    }

    /// <summary>Another node said something.</summary>
    public void OnMessage(Now now, NodeId from, PeerMessage message)
    {
        Deliver(now, from, message);
        AfterInput(now);
    }

    /// <summary>Someone outside asks something; exactly one <see cref="Answer"/> with this id follows.</summary>
    public void OnCommand(Now now, long id, Command command)
    {
        if (replica.StandsStill) replica.AnswerRead(now, id, command, _ofReplica);
        else replica.JoinTurn(now, id, command, _ofReplica);
        AfterReplica(now);
    }

    /// <summary>Begins no task from now on, or begins tasks again; to be announced by the membership as well.</summary>
    public void Drain(Now now, bool isDraining)
    {
        scheduler.Drain(isDraining, _ofScheduler);
        AfterScheduler(now);
    }

    /// <summary>An attempt started here ended.</summary>
    public void OnTaskFinished(Now now, AttemptId attempt, AttemptOutcome outcome)
    {
        scheduler.OnTaskFinished(now, attempt, outcome, _ofScheduler);
        AfterScheduler(now);
    }

    /// <summary>The program of an attempt started here has written to that stream.</summary>
    public void OnTaskOutput(Now now, AttemptId attempt, string stream, string text) =>
        scheduler.OnTaskOutput(now, attempt, stream, text, _ofScheduler);

    /// <summary>A worker said something on the connection with that number. It is answered by <see cref="WorkerOutput"/>s.</summary>
    public void OnWorker(Now now, long connection, WorkerInput input)
    {
        scheduler.OnWorker(Shared(now), connection, input, _ofScheduler);
        AfterScheduler(now);
    }

    // How long a lease lasts is said by the others' clocks.
    private Now Shared(Now now) => replica.SharedTime(now);

    /// <summary>A timer is due.</summary>
    public void OnTimer(Now now, NodeTimer timer)
    {
        if (timer.Kind >= SchedulerCore.TimersFrom)
        {
            scheduler.OnTimer(Shared(now), timer, _ofScheduler);
            AfterScheduler(now);
        }
        else
        {
            CloseReplica(now);
            if (replica.StandsStill) replica.KeepTimer(now, timer, _ofReplica);
            else replica.OnTimer(now, timer, _ofReplica);
            AfterReplica(now);
            if (replica.Keeper.OnTick(now) is { } placement) Place(now, placement);
        }
    }

    /// <summary>
    /// The disk became full, or takes records again. Meanwhile others act for this node, tasks that run here go on, and reads are answered: by others, or with what
    /// the log has although later records wait for space.
    /// </summary>
    public void OnDiskFull(Now now, bool isFull)
    {
        if (isFull) StandStill(now);
        else replica.GoOn(now, _ofReplica);
        AfterReplica(now);
    }

    /// <summary>A <see cref="HistoryJob"/> was carried out.</summary>
    public void OnHistoryDone(Now now, HistoryDone done)
    {
        CloseReplica(now);
        replica.OnHistoryDone(now, done, _ofReplica);
        AfterReplica(now);
    }

    /// <summary>The log is durable up to <paramref name="position"/>.</summary>
    public void OnPersisted(Now now, long position)
    {
        _held.OnPersisted(position);
        Release();
        AfterInput(now);
    }

    /// <summary>Does what the inputs since the last call have left: grants slots, plans, and makes a record of what they wrote.</summary>
    public void EndTurn(Now now)
    {
        do
        {
            DeliverToSelf(now);
            scheduler.EndTurn(_ofScheduler);
            CollectOfScheduler();
            DeliverToSelf(now);
            CloseReplica(now);
        }
        while (_toSelf.Count > 0 || scheduler.OwesGrants);
    }

    /// <summary>Takes the next thing to carry out; false when there is none until the next input.</summary>
    public bool TryTake(out Output? output) => _out.TryDequeue(out output);

    private void StandStill(Now now)
    {
        CloseReplica(now);
        // Others may have run those tasks by the time that these could leave. Where that is not so the planner asks again, with
        // the same token.
        _held.Withdraw(static output => output is SendToPeer { Message: Dispatch });
        var answers = _held.Withdraw(static output => output is Answer);
        replica.StandStill(now, IsDurable, _ofReplica);
        foreach (var answer in answers.Cast<Answer>())
        {
            // What another node has told was durable there.
            if (answer.ServedHere is not { } command) Give(answer);
            else if (command.IsRead) replica.AnswerRead(now, answer.CommandId, command, _ofReplica);
            else Give(new Answer(answer.CommandId, DiskFull.CannotSay));
        }
    }

    private bool IsDurable(int bucket) => _touched[bucket] <= Durable && _allTouched <= Durable;

    private void Recover(long position, ReadOnlyMemory<byte> record)
    {
        replica.Recover(record);
        OnRecovered(position);
    }

    private void Deliver(Now now, NodeId from, PeerMessage message)
    {
        if (message.IsForScheduler)
        {
            scheduler.OnMessage(Shared(now), from, message, _ofScheduler);
            CollectOfScheduler();
            return;
        }

        if (replica.StandsStill) replica.TakeRead(now, from, message, _ofReplica);
        else if (message.JoinsTurn) replica.JoinTurn(now, from, message, _ofReplica);
        else TakeAlone(now, from, message);
        CollectOfReplica(now);
    }

    private void TakeAlone(Now now, NodeId from, PeerMessage message)
    {
        CloseReplica(now);
        replica.OnMessage(now, from, message, _ofReplica);
    }

    private void CloseReplica(Now now)
    {
        if (!replica.HasOpenTurn) return;
        replica.EndTurn(now, _ofReplica);
        CollectOfReplica(now);
    }

    private void AfterReplica(Now now)
    {
        CollectOfReplica(now);
        AfterInput(now);
    }

    private void AfterScheduler(Now now)
    {
        CollectOfScheduler();
        AfterInput(now);
    }

    private void AfterInput(Now now)
    {
        if (HasLongTurns) DeliverToSelf(now);
        else EndTurn(now);
    }

    private void Tell(Now now, Placement placement)
    {
        _told = placement;
        scheduler.OnPlacement(now, placement, _ofScheduler);
        CollectOfScheduler();
    }

    private void DeliverToSelf(Now now)
    {
        while (_toSelf.TryDequeue(out var message)) Deliver(now, self, message);
    }

    private void CollectOfScheduler() => Collect(_ofScheduler, held: false);

    // What an open turn has said waits for the record that ends it. While the core stands still it appends nothing, and tells of nothing
    // that is not durable.
    private void CollectOfReplica(Now now)
    {
        if (replica is { HasOpenTurn: true, StandsStill: false }) return;
        Collect(_ofReplica, held: !replica.StandsStill);
        // Who acts for a bucket changes with the clocks too: whoever runs a task tells the one who acts.
        if (replica.Placement is { } placement && !ReferenceEquals(placement, _told)) Tell(now, placement);
    }

    // Appending, timers and jobs on history files never wait; all else of the persisting core waits for everything that this turn appended,
    // wherever in the turn that was.
    private void Collect(Outbox outbox, bool held)
    {
        var outputs = outbox.Items;
        if (outputs.Count == 0) return;
        for (var at = 0; at < outputs.Count; at++)
        {
            var output = outputs[at];
            if (output is Persist persist) Touch(++_appended, persist.Buckets);
            if (NeverWaits(output)) _out.Enqueue(output);
        }

        var joined = PeerBatch.Join(outputs);
        for (var at = 0; at < joined.Count; at++)
        {
            var output = joined[at];
            if (NeverWaits(output)) continue;
            if (held) _held.Hold(_appended, output);
            else Give(output);
        }

        outbox.Clear();
        Release();
    }

    private static bool NeverWaits(Output output) => output is Persist or SetTimer or Notice or HistoryJob;

    private void Release()
    {
        while (_held.TryRelease(out var released)) Give(released!);
    }

    private void Touch(long position, TouchedBuckets buckets)
    {
        if (buckets.Named is not { } named) _allTouched = position;
        else for (var at = 0; at < named.Count; at++) _touched[named[at]] = position;
    }

    private void Give(Output output)
    {
        if (output is SendToPeer send && send.To == self) _toSelf.Enqueue(send.Message);
        else _out.Enqueue(output);
    }
}
