using System.Diagnostics.CodeAnalysis;
using Swim.Core.Cells;
using Swim.Core.Clocks;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Schedules;

namespace Swim.Core.Backups;

/// <summary>
/// Makes one backup. It says what to ask the state core, and turns the replies into the bytes of the file; its host asks, and writes.
/// Design: docs/internals/backups.md.
/// </summary>
public sealed class BackupRun
{
    /// <summary>So many buckets are read at once.</summary>
    internal const int Window = 16;

    private const int SnapshotsPerBucketMax = 10;
    private const int Steps = Buckets.CountOfAll + Buckets.Count;

    // The second pass reads little.
    private const double ShareOfFirstPass = 0.9;

    // Longer than a node needs to restart, and than the others need to find one dead.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly BackupWriter _file = new();
    private readonly Dictionary<int, Reading> _open = [];
    private readonly Queue<BackupCommand> _asks = [];
    private readonly long _sinceMs;
    private readonly bool _skipsUnreadable;
    private int _begun;

    /// <summary>Begins the file.</summary>
    public BackupRun(BackupHead head)
        : this(head, skipsUnreadable: false)
    {
    }

    /// <summary>Begins a file that may lack the ended workflows that no running owner can read.</summary>
    internal BackupRun(BackupHead head, bool skipsUnreadable)
    {
        _skipsUnreadable = skipsUnreadable;
        // No owner writes while its clock is further behind.
        _sinceMs = head.BegunMs - HybridLogicalClock.HoldAheadMs;
        _file.Begin(head);
        BeginMore();
    }

    /// <summary>True once the file has its end, or the backup has a <see cref="Failure"/>.</summary>
    public bool IsOver => Failure is not null || _open.Count == 0;

    /// <summary>Why the file will never be whole; else null.</summary>
    public Refused? Failure { get; private set; }

    /// <summary>From 0 to 1.</summary>
    public double Progress => _begun - _open.Count is var done && done <= Buckets.CountOfAll
        ? ShareOfFirstPass * done / Buckets.CountOfAll
        : 1 - ((1 - ShareOfFirstPass) * (Steps - done) / Buckets.Count);

    /// <summary>How many workflows the finished buckets had in the first pass, children included.</summary>
    public long Workflows { get; private set; }

    /// <summary>How many unreadable workflows the finished buckets lack, children included.</summary>
    internal long LeftOut { get; private set; }

    /// <summary>Takes the next command. Each gets one call of <see cref="OnReply"/>, in any order.</summary>
    public bool TryTakeAsk([NotNullWhen(true)] out Command? command)
    {
        command = Failure is null && _asks.TryDequeue(out var next) ? next : null;
        return command is not null;
    }

    /// <summary>Takes what was added to the file since the last call.</summary>
    public byte[] TakeBytes() => _file.Take();

    /// <summary>The state core has answered.</summary>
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

    // The pages of an earlier snapshot stay in the file: a restore merges them with those of the next.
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

    // The second pass must see all that the first has seen the effect of, so it waits for the first to end.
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

        /// <summary>Null unless the last answer was a refusal.</summary>
        public long? FailsAtTicks { get; set; }
    }
}
