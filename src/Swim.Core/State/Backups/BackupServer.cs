using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Replication;

namespace Swim.Core.State;

/// <summary>
/// Serves the buckets (partitions of the stored state) that this node owns to a node that is making a backup. For each bucket, it verifies
/// that the local replica has every acknowledged write, takes a snapshot, and returns that snapshot page by page. Finished workflows are
/// read from archive entries, each of which is a workflow tree in a history file. See docs/internals/backups.md.
/// </summary>
internal sealed class BackupServer(TurnContext turn, CellStore store, Replicator replicator)
{
    // Allows several backups at the same time.
    private const int SnapshotsMax = 8 * BackupRun.ConcurrentBuckets;

    private const string UnreadableCode = "HISTORY_UNREADABLE";

    // An unused snapshot is kept this long, which is enough for a slow reader.
    private static readonly TimeSpan SnapshotLifetime = TimeSpan.FromMinutes(5);

    private static readonly Refused Busy = new(RefusalReason.Unavailable, "BUSY", "This node serves too many backups. Try again later.");

    private readonly SortedDictionary<long, SnapshotSession> _sessionBySnapshotId = [];
    private long _snapshotCount;
    private long _reservedBytes;

    public BackupCompletenessChecker CompletenessChecker { get; } = new(turn, store, replicator);

    /// <summary>
    /// Handles a request for a page. Returns a rejection or a repeated page, or null if the reply is sent to the caller separately, now or
    /// later.
    /// </summary>
    public Reply? Serve(CommandOrigin caller, BackupCommand command)
    {
        if (turn.IsDiskFull) return DiskFullRejections.StateUnknown;
        if (FindSession(command) is not { } session) return StartSession(caller, command);
        session.ExpiresAtTicks = turn.Now.After(SnapshotLifetime);
        session.Caller = caller;
        // The same page is requested again if a reply was lost or late.
        if (command.Cursor == session.Cursor) return session.Reply;
        ServePage(session, command.Cursor);
        return null;
    }

    /// <summary>Drops the snapshots that have expired.</summary>
    public void OnTick()
    {
        if (_sessionBySnapshotId.Count == 0) return;
        foreach (var expired in _sessionBySnapshotId.Values.Where(session => session.ExpiresAtTicks <= turn.Now.Ticks).ToList())
            Drop(expired.Cursor.SnapshotId);
        UpdateReservedMemory();
    }

    private void Drop(long snapshotId)
    {
        if (_sessionBySnapshotId.Remove(snapshotId, out var session)) store.Resources.PinnedPayloads.Unpin(session.Pinned);
    }

    private void UpdateReservedMemory()
    {
        var bytes = _sessionBySnapshotId.Values.Sum(static session => session.Snapshot.MemoryBytes);
        replicator.ArchiveLoader.MemoryGate.Reserve(bytes - _reservedBytes);
        _reservedBytes = bytes;
    }

    private SnapshotSession? FindSession(BackupCommand command)
    {
        if (command.Cursor.Owner != turn.Self || _sessionBySnapshotId.GetValueOrDefault(command.Cursor.SnapshotId) is not { } session)
            return null;
        var isNext = command.Cursor.PageNumber == session.Cursor.PageNumber + 1 && session.Reply is BackupPage;
        return isNext || command.Cursor == session.Cursor ? session : null;
    }

    private Refused? StartSession(CommandOrigin caller, BackupCommand command)
    {
        // If all of the bucket's regular (home) owners are down, this node serves in their place, but only so that the check can report
        // which owners are missing.
        if (!turn.Placement.Map.IsHomeOwner(command.BucketNumber, turn.Self) && !turn.Placement.IsOrphan(command.BucketNumber))
            return OwnerRejections.NotOwner;
        if (CompletenessChecker.Count >= SnapshotsMax) return Busy;
        CompletenessChecker.Begin(command.BucketNumber, rejection =>
        {
            if (rejection is null) TakeSnapshot(caller, command);
            else caller.SendReply(turn, rejection);
        });
        return null;
    }

    private void TakeSnapshot(CommandOrigin caller, BackupCommand command)
    {
        if (_sessionBySnapshotId.Count >= SnapshotsMax) Drop(_sessionBySnapshotId.MinBy(static pair => pair.Value.ExpiresAtTicks).Key);
        var snapshotId = Forward.NumberOf(turn.Placement.Epoch, ++_snapshotCount);
        var bucket = store.Find(command.BucketNumber);
        var snapshot = new BucketSnapshot(command.BucketNumber, bucket, command.SinceMs);
        var pinned = bucket is null
            ? []
            : store.Resources.PinnedPayloads.Pin(bucket, store.Resources.Shares.OfBuffer / BackupRun.ConcurrentBuckets);
        _sessionBySnapshotId[snapshotId] =
            new SnapshotSession(command, snapshot, pinned) { Caller = caller, ExpiresAtTicks = turn.Now.After(SnapshotLifetime) };
        ServePage(_sessionBySnapshotId[snapshotId], new PageCursor(turn.Self, snapshotId, 0));
    }

    private void ServePage(SnapshotSession session, PageCursor cursor)
    {
        (session.Cursor, session.Reply) = (cursor, null);
        if (session.Snapshot is { MustRead: true, IsSlicing: true }) ReadSlice(session);
        else if (session.Snapshot.MustRead) ReadEntries(session);
        else SendReply(session, session.Snapshot.NextPage(cursor));
    }

    private void ReadEntries(SnapshotSession session)
    {
        var (memory, job) =
            (replicator.ArchiveLoader.MemoryGate, session.Snapshot.CreateReadJob(replicator.ArchiveLoader.Options.StepBytes));
        memory.RunWithAllowance(job, BackupRun.ConcurrentBuckets, read =>
        {
            if (read is { IsOutOfMemory: true })
                memory.RunWhenMemoryIsFree(job, read.HeldBytes, retried => OnMemoryWaitEnded(session, retried));
            else OnRead(session, read);
        });
    }

    // A full node may never have enough free memory for its largest archive entry, so that entry is read in slices.
    private void OnMemoryWaitEnded(SnapshotSession session, ArchiveReadResult? read)
    {
        if (read is { IsOutOfMemory: true }) ReadSlice(session);
        else OnRead(session, read);
    }

    private void ReadSlice(SnapshotSession session) =>
        replicator.Jobs.Start(session.Snapshot.CreateSliceJob(store.Resources.Shares.OfBuffer / BackupRun.ConcurrentBuckets), cells =>
        {
            if (cells is not null) session.Snapshot.OnSlice(cells);
            if (cells is null || turn.IsDiskFull) OnRead(session, null);
            else SendReply(session, session.Snapshot.NextPage(session.Cursor));
        });

    private void OnRead(SnapshotSession session, ArchiveReadResult? read)
    {
        if (read is not null && CanSkip(session.Command, read.Unreadable) && !turn.IsDiskFull)
        {
            session.Snapshot.OnRead(read);
            SendReply(session, session.Snapshot.NextPage(session.Cursor));
            return;
        }

        // `IsAlive` means that the bucket's index still refers to the entry.
        var damaged = read?.Unreadable.FindAll(static address => address.IsAlive) ?? [];
        foreach (var address in damaged)
        {
            store.History.SuspectedBuckets.Add(address.Bucket);
            replicator.Jobs.OnDamaged(address.File);
        }

        // A file that has become obsolete since the snapshot isn't damaged. The snapshot is dropped, so that the retry takes a new one.
        if (damaged.Count == 0) Drop(session.Cursor.SnapshotId);
        SendReply(session, damaged.Count == 0
            ? OwnerRejections.NotYet
            : UnreadableRejection(session.Command.BucketNumber, damaged[0].File.Name));
    }

    private void SendReply(SnapshotSession session, Reply reply)
    {
        if (reply is BackupPage { IsLast: true } last && session.Command.SinceMs == 0)
            reply = last with { SkippedWorkflows = session.Snapshot.UnreadWorkflows };
        session.Reply = reply;
        if (!session.Snapshot.SharesPayloads) store.Resources.PinnedPayloads.Unpin(session.Pinned);
        if (reply is BackupPage { IsLast: true }) Drop(session.Cursor.SnapshotId);
        UpdateReservedMemory();
        session.Caller.SendReply(turn, reply);
    }

    // Unreadable entries can't be skipped if another owner is up and may have them, or if an entry is no longer live and has only moved to
    // another file.
    private bool CanSkip(BackupCommand command, List<ArchiveAddress> unreadable) => unreadable.Count == 0
        || (command.SkipsUnreadable && unreadable.TrueForAll(static address => address.IsAlive)
            && turn.Placement.Map.HomeOwners(command.BucketNumber).ToArray()
                .All(owner => owner == turn.Self || turn.Placement.IsDown(owner)));

    // The caller tries the next owner only if the reason is `Unavailable`.
    private Refused UnreadableRejection(int bucket, string file) => new(
        turn.Placement.Map.HomeOwners(bucket).Length > 1 ? RefusalReason.Unavailable : RefusalReason.FailedPrecondition, UnreadableCode,
        $"{turn.Placement.NameOf(turn.Self)} cannot read its history file {file}, so a backup would lack workflows. "
        + "'swim backup --skip-unreadable' leaves them out. Or wait until they expire, or stop that node and run 'swim log drop-unreadable'.");

    // The state of one snapshot that is being served. `Pinned` lists the workflows whose payloads are kept in memory for it.
    private sealed record SnapshotSession(BackupCommand Command, BucketSnapshot Snapshot, List<WorkflowCells> Pinned)
    {
        public CommandOrigin Caller { get; set; }

        public long ExpiresAtTicks { get; set; }

        /// <summary>The page that was requested last.</summary>
        public PageCursor Cursor { get; set; }

        /// <summary>The reply for that page, or null while the page is being read.</summary>
        public Reply? Reply { get; set; }
    }
}
