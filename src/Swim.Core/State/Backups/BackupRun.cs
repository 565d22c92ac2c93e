using System.Diagnostics.CodeAnalysis;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// The state machine of one online backup. It decides which commands to send to the state core, and turns the replies into the bytes of the
/// backup file. Its host sends the commands and writes the bytes. See docs/internals/backups.md.
/// </summary>
/// <remarks>
/// The first pass reads every bucket page by page. Buckets are read at different moments, so one may show a handler as finished while
/// another is missing the job that the handler submitted. The second pass therefore adds everything that was submitted since the backup
/// began.
/// </remarks>
internal sealed class BackupRun
{
    /// <summary>The number of buckets that are read at the same time.</summary>
    internal const int ConcurrentBuckets = 16;

    private const int SnapshotsPerBucketMax = 10;

    // One step for each bucket in the first pass, and one for each bucket except the system bucket (cluster-wide state) in the second pass.
    private const int TotalSteps = Buckets.CountOfAll + Buckets.Count;

    // The second pass reads little data.
    private const double ShareOfFirstPass = 0.9;

    // How long a rejected command is retried. It is longer than a node needs to restart, and than the other nodes need to declare it dead.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(30);

    private readonly BackupWriter _writer = new();
    private readonly Dictionary<int, BucketProgress> _progressByBucket = [];
    private readonly Queue<BackupCommand> _pendingCommands = [];
    private readonly long _sinceMs;
    private readonly bool _skipsUnreadable;
    private int _startedSteps;

    /// <summary>Starts a backup, and writes the file's header.</summary>
    public BackupRun(BackupHead head)
        : this(head, skipsUnreadable: false)
    {
    }

    /// <summary>Starts a backup that can leave out the finished workflows that no running owner can read.</summary>
    internal BackupRun(BackupHead head, bool skipsUnreadable)
    {
        _skipsUnreadable = skipsUnreadable;
        // The second pass reaches back 10 seconds further, because a submission may have a timestamp from a node whose clock is behind.
        _sinceMs = head.BegunMs - HybridLogicalClock.HoldAheadMs;
        _writer.Begin(head);
        StartMoreBuckets();
    }

    /// <summary>True once the file is complete, or the backup has a <see cref="Failure"/>.</summary>
    public bool IsOver => Failure is not null || _progressByBucket.Count == 0;

    /// <summary>The reason why the backup has failed, or null.</summary>
    public Refused? Failure { get; private set; }

    /// <summary>The progress, from 0 to 1.</summary>
    public double Progress => _startedSteps - _progressByBucket.Count is var done && done <= Buckets.CountOfAll
        ? ShareOfFirstPass * done / Buckets.CountOfAll
        : 1 - ((1 - ShareOfFirstPass) * (TotalSteps - done) / Buckets.Count);

    /// <summary>The number of workflows, including children, in the buckets that the first pass has completed.</summary>
    public long Workflows { get; private set; }

    /// <summary>The number of unreadable workflows, including children, that were left out of the completed buckets.</summary>
    internal long SkippedWorkflows { get; private set; }

    /// <summary>
    /// Gets the next command to send, if there is one. The host must call <see cref="OnReply"/> once for each command, in any order.
    /// </summary>
    public bool TryTakeAsk([NotNullWhen(true)] out Command? command)
    {
        command = Failure is null && _pendingCommands.TryDequeue(out var next) ? next : null;
        return command is not null;
    }

    /// <summary>Returns the bytes that have been added to the file since the last call.</summary>
    public byte[] TakeBytes() => _writer.TakeBytes();

    /// <summary>Processes the state core's reply to a command.</summary>
    public void OnReply(Now now, Command asked, Reply reply)
    {
        if (Failure is not null) return;
        var command = (BackupCommand)asked;
        var progress = _progressByBucket[command.BucketNumber];
        if (reply is BackupPage page) OnPage(now, command, progress, page);
        else OnRejected(now, command, progress, (Refused)reply);
    }

    private static bool IsWorkflowDefinition(Cell cell) =>
        cell.Key.Kind == CellKind.Definition && !ScheduleClock.IsSchedule(cell.Key.Workflow);

    private void OnRejected(Now now, BackupCommand command, BucketProgress progress, Refused rejection)
    {
        progress.FailsAtTicks ??= now.After(RetryTimeout);
        var isTransient = rejection.Reason != RefusalReason.FailedPrecondition
            || rejection.Code == BackupCompletenessChecker.OwnersMissingCode;
        if (isTransient && now.Ticks < progress.FailsAtTicks) _pendingCommands.Enqueue(command);
        else Failure = rejection;
    }

    // Page 0 starts a new snapshot, for example on another owner. The pages of an earlier snapshot stay in the file, and a restore merges
    // both.
    private void OnPage(Now now, BackupCommand command, BucketProgress progress, BackupPage page)
    {
        progress.FailsAtTicks = null;
        if (page.Cursor.PageNumber == 0) (progress.Snapshots, progress.Workflows) = (progress.Snapshots + 1, 0);
        if (command.SinceMs == 0) progress.Workflows += page.Frame.Cells.Count(IsWorkflowDefinition);
        if (page.Frame.Cells.Count > 0) _writer.Add(new BackupCells(page.Frame, page.IsArchived));
        SkippedWorkflows += page.SkippedWorkflows;
        if (page.IsLast) FinishBucket(now, command.BucketNumber);
        else if (progress.Snapshots <= SnapshotsPerBucketMax)
            _pendingCommands.Enqueue(command with { Cursor = page.Cursor with { PageNumber = page.Cursor.PageNumber + 1 } });
        else Failure =
            new(RefusalReason.Unavailable, "NO_REPLICA_REACHABLE", "The owners of some data failed again and again while they sent it.");
    }

    private void FinishBucket(Now now, int bucket)
    {
        Workflows += _progressByBucket[bucket].Workflows;
        _progressByBucket.Remove(bucket);
        StartMoreBuckets();
        if (_progressByBucket.Count == 0) _writer.End(now.WallMs);
    }

    // The second pass must see every submission whose effects the first pass has seen, so it starts only after the first pass has finished.
    private void StartMoreBuckets()
    {
        while (_startedSteps < TotalSteps && _progressByBucket.Count < ConcurrentBuckets
            && (_startedSteps != Buckets.CountOfAll || _progressByBucket.Count == 0))
        {
            var command = _startedSteps < Buckets.CountOfAll
                ? new BackupCommand(_startedSteps, 0)
                : new BackupCommand(_startedSteps - Buckets.CountOfAll, _sinceMs);
            _progressByBucket[command.BucketNumber] = new BucketProgress();
            _pendingCommands.Enqueue(command with { SkipsUnreadable = _skipsUnreadable });
            _startedSteps++;
        }
    }

    private sealed class BucketProgress
    {
        /// <summary>
        /// The number of snapshots that were started for the bucket. It exceeds 1 if an owner failed or dropped its snapshot.
        /// </summary>
        public int Snapshots { get; set; }

        public long Workflows { get; set; }

        /// <summary>When the retries give up. It is null unless the last reply was a rejection.</summary>
        public long? FailsAtTicks { get; set; }
    }
}
