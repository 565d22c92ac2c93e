using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Runs I/O jobs on history files, which store archived workflows. The core can't perform I/O itself, so this class passes each job to the
/// host and invokes a callback when the result comes back. It also reports failures and damaged files to the operator.
/// </summary>
internal sealed class HistoryJobRunner(TurnContext turn)
{
    private static readonly TimeSpan FailureReportPeriod = TimeSpan.FromMinutes(1);

    private readonly Dictionary<long, Action<object?>> _callbacksByJob = [];
    private long _lastNumber;
    private long _nextReportTicks = long.MinValue;

    /// <summary>The number of files that were found damaged since startup.</summary>
    public long DamagedCount { get; private set; }

    /// <summary>
    /// Starts a job. <paramref name="onDone"/> receives its result, or null if the disk has failed. The callback runs in a turn of its own,
    /// during which the disk may be full.
    /// </summary>
    public void Start<T>(HistoryJob<T> job, Action<T?> onDone)
        where T : class
    {
        _callbacksByJob[++_lastNumber] = result => onDone((T?)result);
        turn.Outbox.Add(job with { Number = _lastNumber });
    }

    public void OnDone(HistoryDone done)
    {
        if (done.UnreadableFile is { } file) OnDamaged(file);
        else if (done.Failure is { } reason) ReportFailure(reason);
        if (_callbacksByJob.Remove(done.Number, out var onDone)) onDone(done.Result);
    }

    /// <summary>
    /// Marks a file as damaged because part of it couldn't be read, and reports that once. A file that was deleted in the meantime isn't
    /// reported.
    /// </summary>
    public void OnDamaged(HistoryFile file)
    {
        if (file.IsDead || file.IsDamaged) return;
        file.IsDamaged = true;
        DamagedCount++;
        turn.Outbox.Notify(new HistoryFileDamaged(file.Name));
    }

    private void ReportFailure(string reason)
    {
        if (turn.Now.Ticks < _nextReportTicks) return;
        _nextReportTicks = turn.Now.After(FailureReportPeriod);
        turn.Outbox.Notify(new HistoryFailed(reason));
    }
}
