using System.Diagnostics.CodeAnalysis;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Schedules;

namespace Swim.Core.Backups;

/// <summary>
/// The state machine of one online backup. It decides which commands to send to the state core, and turns the replies into the bytes of the
/// backup file. Its host sends the commands and writes the bytes. See docs/internals/backups.md.
/// </summary>
/// <remarks>
/// The first pass reads every bucket page by page. Buckets are read at different moments, so one may show a handler as finished while
/// another is missing the job that the handler submitted. The second pass therefore adds everything that was submitted since the backup
/// began.
/// </remarks>
public sealed class BackupRun
{
    /// <summary>The number of buckets that are read at the same time.</summary>
    internal const int Window = 16;

    private const int SnapshotsPerBucketMax = 10;

    // One step for each bucket in the first pass, and one for each bucket except the system bucket in the second pass.
    private const int Steps = Buckets.CountOfAll + Buckets.Count;

    // The second pass reads little data.
    private const double ShareOfFirstPass = 0.9;

    // How long a rejected command is retried. It is longer than a node needs to restart, and than the other nodes need to declare it dead.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly BackupWriter _file = new();
    private readonly Dictionary<int, Reading> _open = [];
    private readonly Queue<BackupCommand> _asks = [];
    private readonly long _sinceMs;
    private readonly bool _skipsUnreadable;
    private int _begun;

    /// <summary>Starts a backup, and writes the file's header.</summary>
    public BackupRun(BackupHead head)
        : this(head, skipsUnreadable: false)
    {
    }

    /// <summary>Starts a backup that can leave out the finished workflows that no running owner can read.</summary>
    internal BackupRun(BackupHead head, bool skipsUnreadable)
    {
        _skipsUnreadable = skipsUnreadable;
        // The margin covers clock skew. An owner doesn't write while its clock is further behind than this.
        _sinceMs = head.BegunMs - HybridLogicalClock.HoldAheadMs;
        _file.Begin(head);
        BeginMore();
    }

    /// <summary>True once the file is complete, or the backup has a <see cref="Failure"/>.</summary>
    public bool IsOver => Failure is not null || _open.Count == 0;

    /// <summary>The reason why the backup has failed, or null.</summary>
    public Refused? Failure { get; private set; }

    /// <summary>The progress, from 0 to 1.</summary>
    public double Progress => _begun - _open.Count is var done && done <= Buckets.CountOfAll
        ? ShareOfFirstPass * done / Buckets.CountOfAll
        : 1 - ((1 - ShareOfFirstPass) * (Steps - done) / Buckets.Count);

    /// <summary>The number of workflows, including children, in the buckets that the first pass has completed.</summary>
    public long Workflows { get; private set; }

    /// <summary>The number of unreadable workflows, including children, that were left out of the completed buckets.</summary>
    internal long LeftOut { get; private set; }

    /// <summary>
    /// Gets the next command to send, if there is one. The host must call <see cref="OnReply"/> once for each command, in any order.
    /// </summary>
    public bool TryTakeAsk([NotNullWhen(true)] out Command? command)
    {
        command = Failure is null && _asks.TryDequeue(out var next) ? next : null;
        return command is not null;
    }

    /// <summary>Returns the bytes that have been added to the file since the last call.</summary>
    public byte[] TakeBytes() => _file.Take();

    /// <summary>Processes the state core's reply to a command.</summary>
    public void OnReply(Now now, Command asked, Reply reply)
    {
        if (Failure is not null) return;
        var command = (BackupCommand)asked;
        var reading = _open[command.Number];
        if (reply is BackupPage page) OnPage(now, command, reading, page);
        else OnRefused(now, command, reading, (Refused)reply);
    }

    private static bool IsOfWorkflow(Cell cell) => cell.Key.Kind == CellKind.Definition && !ScheduleClock.Has(cell.Key.Workflow);

    private void OnRefused(Now now, BackupCommand command, Reading reading, Refused refusal)
    {
        reading.FailsAtTicks ??= now.After(Patience);
        var mayPass = refusal.Reason != RefusalReason.FailedPrecondition || refusal.Code == OwnerChecks.OwnersMissing;
        if (mayPass && now.Ticks < reading.FailsAtTicks) _asks.Enqueue(command);
        else Failure = refusal;
    }

    // Page 0 starts a new snapshot, for example on another owner. The pages of an earlier snapshot stay in the file, and a restore merges
    // both.
    private void OnPage(Now now, BackupCommand command, Reading reading, BackupPage page)
    {
        reading.FailsAtTicks = null;
        if (page.Place.Number == 0) (reading.Snapshots, reading.Workflows) = (reading.Snapshots + 1, 0);
        if (command.SinceMs == 0) reading.Workflows += page.Frame.Cells.Count(IsOfWorkflow);
        if (page.Frame.Cells.Count > 0) _file.Add(new BackupCells(page.Frame, page.IsSealed));
        LeftOut += page.LeftOut;
        if (page.IsLast) EndBucket(now, command.Number);
        else if (reading.Snapshots <= SnapshotsPerBucketMax) _asks.Enqueue(command with { Place = page.Place with { Number = page.Place.Number + 1 } });
        else Failure = new(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE", "The owners of some data failed again and again while they sent it.");
    }

    private void EndBucket(Now now, int bucket)
    {
        Workflows += _open[bucket].Workflows;
        _open.Remove(bucket);
        BeginMore();
        if (_open.Count == 0) _file.End(now.WallMs);
    }

    // The second pass must see every submission whose effects the first pass has seen, so it starts only after the first pass has finished.
    private void BeginMore()
    {
        while (_begun < Steps && _open.Count < Window && (_begun != Buckets.CountOfAll || _open.Count == 0))
        {
            var command = _begun < Buckets.CountOfAll ? new BackupCommand(_begun, 0) : new BackupCommand(_begun - Buckets.CountOfAll, _sinceMs);
            _open[command.Number] = new Reading();
            _asks.Enqueue(command with { SkipsUnreadable = _skipsUnreadable });
            _begun++;
        }
    }

    private sealed class Reading
    {
        public int Snapshots { get; set; }

        public long Workflows { get; set; }

        /// <summary>When the retries give up. It is null unless the last reply was a rejection.</summary>
        public long? FailsAtTicks { get; set; }
    }
}
