using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// Runs I/O jobs on history files, which store archived workflows. The core can't perform I/O itself, so this class passes each job to the
/// host and invokes a callback when the result comes back. It also reports failures and damaged files to the operator.
/// </summary>
internal sealed class HistoryJobs(ReplicaCall call)
{
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);

    private readonly Dictionary<long, Action<object?>> _running = [];
    private long _lastNumber;
    private long _tellTicks = long.MinValue;

    /// <summary>The number of files that were found damaged since startup.</summary>
    public long DamagedCount { get; private set; }

    /// <summary>
    /// Starts a job. <paramref name="then"/> receives its result, or null if the disk has failed. The callback runs in a turn of its own,
    /// during which the disk may be full.
    /// </summary>
    public void Start<T>(HistoryJob<T> job, Action<T?> then)
        where T : class
    {
        _running[++_lastNumber] = result => then((T?)result);
        call.Outbox.Add(job with { Number = _lastNumber });
    }

    public void OnDone(HistoryDone done)
    {
        if (done.Unreadable is { } file) OnDamaged(file);
        else if (done.Failure is { } reason) Tell(reason);
        if (_running.Remove(done.Number, out var then)) then(done.Result);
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
        call.Outbox.Notify(new HistoryFileDamaged(file.Name));
    }

    private void Tell(string reason)
    {
        if (call.Now.Ticks < _tellTicks) return;
        _tellTicks = call.Now.After(TellEvery);
        call.Outbox.Notify(new HistoryFailed(reason));
    }
}
