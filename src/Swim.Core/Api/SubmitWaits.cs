using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Replication.Push;

namespace Swim.Core.Api;

/// <summary>
/// A command whose reply waits until its writes reach the durability <paramref name="Level"/>, or until its deadline. <c>Existing</c> is
/// true if the command found a workflow or signal that was already stored.
/// </summary>
internal sealed record SubmitWait(Origin Origin, WorkflowId Id, LastWrite[] Writes, AckLevel Level, bool Existing, long Deadline)
{
    /// <summary>The reply for a command other than a submission. <c>ReplyAt</c> adds the durability level that was reached.</summary>
    public Reply? Done { get; init; }

    /// <summary>True if the awaited write is a tombstone.</summary>
    public bool IsDeletion { get; init; }

    /// <summary>The number of workflows that this node had quarantined when the wait began.</summary>
    public long SetAsideBefore { get; set; }

    public Reply AnswerAt(AckLevel level) => Done switch
    {
        Operated done => done with { Acked = level },
        ScheduleShown shown => shown with { Acked = level },
        Submitted triggered => triggered,
        _ => new Submitted(Id, level, Existing),
    };
}

/// <summary>
/// Delays the replies to submissions and other changes until their writes have reached enough owners. Each command gets one reply: at the
/// requested durability level, or with the level reached so far if it times out or only owners that are down are missing. Waits are indexed
/// by workflow, because a burst has tens of thousands and each acknowledgment affects only a few.
/// </summary>
internal sealed class SubmitWaits(ReplicaCall call, CellStore store, ReplicationAcks acks)
{
    private readonly WaitsByWorkflow<SubmitWait> _waits = new();

    public int Count => _waits.Count;

    public bool Has(WorkflowId workflow) => _waits.Of(workflow) is not null;

    /// <summary>Creates a wait for the workflow's writes so far. The level defaults to that of its submission.</summary>
    public SubmitWait For(Origin asker, WorkflowCells cells, AckLevel? level = null) => new(
        asker, cells.Id, [.. cells.LastWrites], (level ?? cells.Submission!.Ack).OrDefault(), false,
        call.Now.After(call.Settings.AckTimeout));

    /// <summary>Creates a wait that lasts until the tombstone with this ID is on two disks.</summary>
    public SubmitWait ForTombstone(Origin asker, WorkflowId id)
    {
        var bucket = store.Find(Buckets.BucketOf(id.Place))!;
        var tombstone = bucket.Forgotten.Find(id)!;
        var write = new LastWrite(tombstone.Dot.Writer, tombstone.Dot.Seq, tombstone.Node, bucket.Version);
        return new SubmitWait(asker, id, [write], AckLevel.K, false, call.Now.After(call.Settings.AckTimeout)) { IsDeletion = true };
    }

    /// <summary>Replies as soon as the writes are durable enough. Always returns null, so that the caller sends no reply.</summary>
    public Reply? Add(SubmitWait wait)
    {
        if (Assertions.Enabled)
        {
            Assertions.Check(
                wait.Level != AckLevel.None && wait.Writes.Length > 0,
                "a durability wait has a level and at least one write to wait for");
        }
        wait.SetAsideBefore = store.SetAsideCount;
        if (!TryAnswer(wait)) _waits.Add(wait.Id, wait);
        return null;
    }

    /// <summary>Replies to the workflow's waits that are satisfied or have timed out.</summary>
    public void Review(WorkflowId workflow)
    {
        if (_waits.Of(workflow) is not { } waits) return;
        waits.RemoveAll(TryAnswer);
        if (waits.Count == 0) _waits.Remove(workflow);
    }

    public List<WorkflowId> InBucket(int bucket) => _waits.InBucket(bucket);

    public void Tend()
    {
        foreach (var workflow in _waits.All()) Review(workflow);
    }

    /// <summary>
    /// Replies to all waits in a bucket that this node drops. A bucket is dropped only after every home owner has a copy.
    /// </summary>
    public void OnDrop(int bucket)
    {
        foreach (var workflow in _waits.InBucket(bucket))
        {
            foreach (var wait in _waits.Of(workflow)!) Reply(wait, wait.AnswerAt(AckLevel.All));
            _waits.Remove(workflow);
        }
    }

    private bool TryAnswer(SubmitWait wait)
    {
        var bucket = Buckets.BucketOf(wait.Id.Place);
        // A workflow is garbage-collected only after every owner has stored it.
        var isCollected = !wait.IsDeletion && store.Find(bucket)?.Forgotten.Find(wait.Id) is not null;
        var level = isCollected ? AckLevel.All : acks.LevelOf(bucket, wait.Writes);
        if (level < wait.Level && call.Now.Ticks < wait.Deadline && !acks.LacksOnlyDownOwners(bucket, wait.Writes)) return false;
        var isHere = level == AckLevel.All || wait.IsDeletion || store.Find(wait.Id) is not null;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                level >= wait.Level || call.Now.Ticks >= wait.Deadline || call.Placement.LiveMembers != call.Placement.Map.Members.Length,
                "a write is acknowledged with too few copies only after a timeout or while a member is down");
        }
        Reply(wait, isHere ? wait.AnswerAt(level) : OwnerRefusals.NotOwner);
        return true;
    }

    private void Reply(SubmitWait wait, Reply reply) => wait.Origin.Answer(call, MayBeQuarantined(wait) ? OwnerRefusals.NotOwner : reply);

    // Replicas also become equal when this node quarantines the workflow, and then no owner has the write. That must not count as
    // replication.
    private bool MayBeQuarantined(SubmitWait wait) => store.SetAsideCount != wait.SetAsideBefore && store.HasQuarantined(wait.Id);
}
