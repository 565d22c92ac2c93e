using Swim.Core.Cells.Packs;

namespace Swim.Core.Replication.Packs;

/// <summary>Gives jobs to the host, and goes on with each when it is done.</summary>
internal sealed class HistoryJobs(ReplicaCall call)
{
    private static readonly TimeSpan TellEvery = TimeSpan.FromMinutes(1);

    private readonly Dictionary<long, Action<object?>> _running = [];
    private long _lastNumber;
    private long _tellTicks = long.MinValue;

    /// <summary>How many files were found damaged since the start.</summary>
    public long DamagedCount { get; private set; }

    /// <summary>
    /// <paramref name="then"/> gets null where the medium has failed. It has a turn to itself, in which the disk may be full.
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

    /// <summary>A part of the file could not be read. That is nothing to tell of one that was deleted meanwhile.</summary>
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
