using Swim.Core.Api;
using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.Replication.Packs;
using Swim.Core.Workflows;

namespace Swim.Core.Backups;

/// <summary>
/// Serves the buckets that this node owns to a node that is making a backup. For each bucket, it verifies that the local replica has every
/// acknowledged write, takes a snapshot, and returns that snapshot page by page. See docs/internals/backups.md.
/// </summary>
internal sealed class BackupServer(ReplicaCall call, CellStore store, Replicator replicator)
{
    // Allows several backups at the same time.
    private const int SnapshotsMax = 8 * BackupRun.Window;

    private const string Unreadable = "HISTORY_UNREADABLE";

    // An unused snapshot is kept this long, which is enough for a slow reader.
    private static readonly TimeSpan Life = TimeSpan.FromMinutes(5);

    private static readonly Refused Busy = new(RefusalReason.Unavailable, "BUSY", "This node serves too many backups. Try again later.");

    private readonly SortedDictionary<long, Served> _served = [];
    private long _snapshots;
    private long _heldBytes;

    public OwnerChecks Checks { get; } = new(call, store, replicator);

    /// <summary>
    /// Handles a request for a page. Returns a rejection or a repeated page, or null if the reply is sent to the caller separately, now or
    /// later.
    /// </summary>
    public Reply? Serve(Origin asker, BackupCommand command)
    {
        if (call.IsDiskFull) return DiskFull.CannotSay;
        if (Find(command) is not { } served) return Begin(asker, command);
        served.UntilTicks = call.Now.After(Life);
        served.Asker = asker;
        // The same page is requested again if a reply was lost or late.
        if (command.Place == served.Place) return served.Reply;
        GoOn(served, command.Place);
        return null;
    }

    /// <summary>Drops the snapshots that have expired.</summary>
    public void Tend()
    {
        if (_served.Count == 0) return;
        foreach (var old in _served.Values.Where(served => served.UntilTicks <= call.Now.Ticks).ToList()) Drop(old.Place.Snapshot);
        CountHeld();
    }

    private void Drop(long snapshot)
    {
        if (_served.Remove(snapshot, out var served)) store.Commons.Loans.End(served.Loan);
    }

    private void CountHeld()
    {
        var bytes = _served.Values.Sum(static served => served.Snapshot.HeldBytes);
        replicator.Loads.Room.Hold(bytes - _heldBytes);
        _heldBytes = bytes;
    }

    private Served? Find(BackupCommand command)
    {
        if (command.Place.Owner != call.Self || _served.GetValueOrDefault(command.Place.Snapshot) is not { } served) return null;
        var isNext = command.Place.Number == served.Place.Number + 1 && served.Reply is BackupPage;
        return isNext || command.Place == served.Place ? served : null;
    }

    private Refused? Begin(Origin asker, BackupCommand command)
    {
        if (NeededLevel.WhyNot(call, LanguageLevel.OfBackups) is { } tooOld) return tooOld;
        // A stand-in for absent owners continues only so that the check can report which owners are missing.
        if (!call.Placement.Map.IsHomeOwner(command.Number, call.Self) && !call.Placement.IsOrphan(command.Number)) return OwnerRefusals.NotOwner;
        if (Checks.Count >= SnapshotsMax) return Busy;
        Checks.Begin(command.Number, refusal =>
        {
            if (refusal is null) TakeSnapshot(asker, command);
            else asker.Answer(call, refusal);
        });
        return null;
    }

    private void TakeSnapshot(Origin asker, BackupCommand command)
    {
        if (_served.Count >= SnapshotsMax) Drop(_served.MinBy(static one => one.Value.UntilTicks).Key);
        var number = Forward.NumberOf(call.Placement.Epoch, ++_snapshots);
        var bucket = store.Find(command.Number);
        var snapshot = new BucketSnapshot(command.Number, bucket, command.SinceMs);
        var loan = bucket is null ? [] : store.Commons.Loans.Lend(bucket, store.Commons.Shares.OfBuffer / BackupRun.Window);
        _served[number] = new Served(command, snapshot, loan) { Asker = asker, UntilTicks = call.Now.After(Life) };
        GoOn(_served[number], new PagePlace(call.Self, number, 0));
    }

    private void GoOn(Served served, PagePlace place)
    {
        (served.Place, served.Reply) = (place, null);
        if (served.Snapshot is { MustRead: true, IsSlicing: true }) ReadSlice(served);
        else if (served.Snapshot.MustRead) Read(served);
        else Answer(served, served.Snapshot.NextPage(place));
    }

    private void Read(Served served)
    {
        var (room, job) = (replicator.Loads.Room, served.Snapshot.NextRead(replicator.Loads.Options.StepBytes));
        room.Try(job, BackupRun.Window, read =>
        {
            if (read is { LacksRoom: true }) room.Wait(job, read.HeldBytes, again => AfterWait(served, again));
            else OnRead(served, read);
        });
    }

    // A full node may never have enough free memory for its largest archive entry, so that entry is read in slices.
    private void AfterWait(Served served, PacksRead? read)
    {
        if (read is { LacksRoom: true }) ReadSlice(served);
        else OnRead(served, read);
    }

    private void ReadSlice(Served served) =>
        replicator.Jobs.Start(served.Snapshot.NextSlice(store.Commons.Shares.OfBuffer / BackupRun.Window), cells =>
        {
            if (cells is not null) served.Snapshot.OnSlice(cells);
            if (cells is null || call.IsDiskFull) OnRead(served, null);
            else Answer(served, served.Snapshot.NextPage(served.Place));
        });

    private void OnRead(Served served, PacksRead? read)
    {
        if (read is not null && MayLeaveOut(served.Command, read.Unreadable) && !call.IsDiskFull)
        {
            served.Snapshot.OnRead(read);
            Answer(served, served.Snapshot.NextPage(served.Place));
            return;
        }

        var damaged = read?.Unreadable.FindAll(static address => address.IsAlive) ?? [];
        foreach (var address in damaged)
        {
            store.History.SuspectedBuckets.Add(address.Bucket);
            replicator.Jobs.OnDamaged(address.File);
        }

        // A file that has become obsolete since the snapshot isn't damaged. The snapshot is dropped, so that the retry takes a new one.
        if (damaged.Count == 0) Drop(served.Place.Snapshot);
        Answer(served, damaged.Count == 0 ? OwnerRefusals.NotYet : CannotRead(served.Command.Number, damaged[0].File.Name));
    }

    private void Answer(Served served, Reply reply)
    {
        if (reply is BackupPage { IsLast: true } last && served.Command.SinceMs == 0)
            reply = last with { LeftOut = served.Snapshot.UnreadWorkflows };
        served.Reply = reply;
        if (!served.Snapshot.SharesPayloads) store.Commons.Loans.End(served.Loan);
        if (reply is BackupPage { IsLast: true }) Drop(served.Place.Snapshot);
        CountHeld();
        served.Asker.Answer(call, reply);
    }

    // Unreadable entries can't be skipped if another owner is up and may have them, or if an entry is no longer live and has only moved to
    // another file.
    private bool MayLeaveOut(BackupCommand command, List<PackAddress> unreadable) => unreadable.Count == 0
        || (command.SkipsUnreadable && unreadable.TrueForAll(static address => address.IsAlive)
            && call.Placement.Map.HomeOwners(command.Number).ToArray().All(owner => owner == call.Self || call.Placement.IsDown(owner)));

    // The caller tries the next owner only if the reason is `Unavailable`.
    private Refused CannotRead(int bucket, string file) => new(
        call.Placement.Map.HomeOwners(bucket).Length > 1 ? RefusalReason.Unavailable : RefusalReason.FailedPrecondition, Unreadable,
        $"{call.Placement.NameOf(call.Self)} cannot read its history file {file}, so a backup would lack workflows. "
        + "'swim backup --skip-unreadable' leaves them out. Or wait until they expire, or stop that node and run 'swim log drop-unreadable'.");

    // The state of one snapshot that is being served.
    private sealed record Served(BackupCommand Command, BucketSnapshot Snapshot, List<WorkflowCells> Loan)
    {
        public Origin Asker { get; set; }

        public long UntilTicks { get; set; }

        /// <summary>The page that was requested last.</summary>
        public PagePlace Place { get; set; }

        /// <summary>The reply for that page, or null while the page is being read.</summary>
        public Reply? Reply { get; set; }
    }
}
