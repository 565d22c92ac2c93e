using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Core.Api;

/// <summary>
/// A command whose reply waits until its writes reach the durability <paramref name="Level"/>, or until its deadline. <c>Existing</c> is
/// true if the command found a workflow or signal that was already stored.
/// </summary>
internal sealed record DurabilityWait(CommandOrigin Caller, WorkflowId Id, LastWrite[] Writes, AckLevel Level, bool Existing, long Deadline)
{
    /// <summary>The reply for a command other than a submission. <c>ReplyAt</c> adds the durability level that was reached.</summary>
    public Reply? PreparedReply { get; init; }

    /// <summary>True if the awaited write is a tombstone.</summary>
    public bool IsDeletion { get; init; }

    /// <inheritdoc cref="Submitted.IsKeyUnconfirmed"/>
    public bool IsKeyUnconfirmed { get; init; }

    /// <summary>The number of workflows that this node had quarantined when the wait began.</summary>
    public long QuarantinedBefore { get; set; }

    public Reply ReplyAt(AckLevel level) => PreparedReply switch
    {
        Operated done => done with { Acked = level },
        ScheduleShown shown => shown with { Acked = level },
        Submitted or CancelAccepted => PreparedReply,
        Refused keyTaken => keyTaken with { IsKeyUnconfirmed = level < Level },
        _ => new Submitted(Id, level, Existing) { IsKeyUnconfirmed = IsKeyUnconfirmed },
    };
}

/// <summary>
/// Delays the replies to submissions and other changes until their writes have reached enough owners. Each command gets one reply: at the
/// requested durability level, or with the level reached so far if it times out or only owners that are down are missing. Waits are indexed
/// by workflow, because a burst has tens of thousands and each acknowledgment affects only a few.
/// </summary>
internal sealed class DurabilityWaitTable(TurnContext turn, CellStore store, ReplicationAcks acks, Pusher pusher)
{
    private readonly WaitsByWorkflow<DurabilityWait> _waits = new();

    public int Count => _waits.Count;

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    /// <summary>Creates a wait for the workflow's writes so far. The level defaults to that of its submission.</summary>
    public DurabilityWait CreateWait(CommandOrigin caller, WorkflowCells cells, AckLevel? level = null) => new(
        caller, cells.Id, [.. cells.LastWrites], (level ?? cells.Submission!.Ack).OrDefault(), false,
        turn.Now.After(turn.Settings.AckTimeout));

    /// <summary>Creates a wait that lasts until the tombstone with this ID is on two disks, which is the level <c>AckLevel.K</c>.</summary>
    public DurabilityWait CreateTombstoneWait(CommandOrigin caller, WorkflowId id)
    {
        var bucket = store.Find(Buckets.BucketOf(id.Place))!;
        var tombstone = bucket.Tombstones.Find(id)!;
        var write = new LastWrite(tombstone.Dot.Writer, tombstone.Dot.Seq, tombstone.Node, bucket.Version);
        return new DurabilityWait(caller, id, [write], AckLevel.K, false, turn.Now.After(turn.Settings.AckTimeout)) { IsDeletion = true };
    }

    /// <summary>
    /// Creates a wait that sends <c>KEY_TAKEN</c> once the choice of the holder is on two disks. If only this node had that choice and then
    /// failed, the others could give the key to the rejected submission.
    /// </summary>
    public DurabilityWait CreateRejectionWait(CommandOrigin caller, WorkflowCells holder, Cell choice, Refused keyTaken)
    {
        var write = new LastWrite(choice.Dot.Writer, choice.Dot.Seq, choice.Node, holder.Version);
        return CreateWait(caller, holder, AckLevel.K) with { Writes = [write], PreparedReply = keyTaken };
    }

    /// <summary>Replies as soon as the writes are durable enough. Always returns null, so that the caller sends no reply.</summary>
    public Reply? Add(DurabilityWait wait)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                wait.Level != AckLevel.None && wait.Writes.Length > 0,
                "a durability wait has a level and at least one write to wait for");
        }

        wait.QuarantinedBefore = store.QuarantinedCount;
        if (TryReply(wait)) return null;
        _waits.Add(wait.Id, wait);
        pusher.Expedite(Buckets.BucketOf(wait.Id.Place), wait.Level);
        return null;
    }

    /// <summary>Replies to the workflow's waits that are satisfied or have timed out.</summary>
    public void Reevaluate(WorkflowId workflow)
    {
        if (_waits.Of(workflow) is not { } waits) return;
        waits.RemoveAll(TryReply);
        if (waits.Count == 0) _waits.Remove(workflow);
    }

    public List<WorkflowId> InBucket(int bucket) => _waits.InBucket(bucket);

    public void OnTick()
    {
        foreach (var workflow in _waits.All()) Reevaluate(workflow);
    }

    /// <summary>
    /// Replies to all waits in a bucket that this node drops. A bucket is dropped only after every home owner has a copy.
    /// </summary>
    public void OnDrop(int bucket)
    {
        foreach (var workflow in _waits.InBucket(bucket))
        {
            foreach (var wait in _waits.Of(workflow)!) SendReply(wait, wait.ReplyAt(AckLevel.All));
            _waits.Remove(workflow);
        }
    }

    private bool TryReply(DurabilityWait wait)
    {
        var bucket = Buckets.BucketOf(wait.Id.Place);
        // A workflow is garbage-collected only after every owner has stored it.
        var isCollected = !wait.IsDeletion && store.Find(bucket)?.Tombstones.Find(wait.Id) is not null;
        var level = isCollected ? AckLevel.All : acks.LevelOf(bucket, wait.Writes);

        // Every majority of the owners includes one of any half, so the choice of a key needs no more disks.
        if (wait is { PreparedReply: Refused, Level: AckLevel.All } && acks.IsOnHalfOfOwners(bucket, wait.Writes)) level = AckLevel.All;
        if (level < wait.Level && turn.Now.Ticks < wait.Deadline && !acks.LacksOnlyDownOwners(bucket, wait.Writes)) return false;
        var isStillStored = level == AckLevel.All || wait.IsDeletion || store.Find(wait.Id) is not null;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                level >= wait.Level || turn.Now.Ticks >= wait.Deadline || turn.Placement.HasAbsentMembers,
                "a write is acknowledged with too few copies only after a timeout or while a member is absent");
        }

        // With all members present, the acknowledgment is only late or the owners have changed. Another owner may know that the choice of
        // the key is on enough disks, so the forwarding node asks those instead of reporting the key as unconfirmed.
        if (wait.PreparedReply is Refused && level < wait.Level && !turn.Placement.HasAbsentMembers)
        {
            SendReply(wait, KeyWaitTable.Undecided);
            return true;
        }

        if (wait.PreparedReply is Refused && level < wait.Level) turn.Outbox.Notify(new KeyUnconfirmed(wait.Id));
        SendReply(wait, isStillStored ? wait.ReplyAt(level) : OwnerRejections.NotOwner);
        return true;
    }

    private void SendReply(DurabilityWait wait, Reply reply) =>
        wait.Caller.SendReply(turn, MayBeQuarantined(wait) ? OwnerRejections.NotOwner : reply);

    // A write counts as replicated once the owners' copies are equal. They also become equal if this node quarantines the workflow because
    // the other owners have deleted it, and then no owner has the write. That must not count as replication.
    private bool MayBeQuarantined(DurabilityWait wait) => store.QuarantinedCount != wait.QuarantinedBefore && store.HasQuarantined(wait.Id);
}
