using System.Collections.Concurrent;
using Swim.Core.Scheduling;
using Swim.Core.State;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Writes the recent starts of rate limits to their file on a separate thread, so that the state loop never waits for that I/O. Starts are
/// written at once, and synced within a second. A failure is only logged, because the file holds no work.
/// </summary>
internal sealed class RateStartWriter(RateStartFile file, NodeLog log) : IDisposable
{
    private const int SyncDelayMs = 1_000;

    private readonly BlockingCollection<SaveRateStarts> _saves = [];
    private readonly Lock _gate = new();
    private Thread? _thread;
    private bool _isStopping;
    private bool _isFailing;

    // The time at which the file must be synced, or null if it has no unsynced changes.
    private long? _syncDueMs;

    /// <summary>Returns the file's content, which is empty if the file is missing or unreadable. Call it before the first save.</summary>
    public byte[] Read()
    {
        try
        {
            return file.Read();
        }
        catch (DiskException failure)
        {
            log.Limits.RateStartsNotRestored(failure.Message);
            return [];
        }
    }

    public void Save(SaveRateStarts save)
    {
        lock (_gate)
        {
            if (_isStopping) return;
            _saves.Add(save);
            if (_thread is not null) return;
            var thread = new Thread(Run) { IsBackground = true, Name = "swim-rates" };
            thread.UnsafeStart();
            _thread = thread;
        }
    }

    /// <summary>Writes and syncs the queued starts. Nothing is written afterward, so the node can release its directory.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isStopping) return;
            _isStopping = true;
        }

        _saves.CompleteAdding();
        _thread?.Join();
        _saves.Dispose();
    }

    private void Run()
    {
        do log.Faults.Try("Saving the counts of rate limits", WriteNext);
        while (!_saves.IsCompleted);
        log.Faults.Try("Saving the counts of rate limits", () => Write(syncs: true));
    }

    private void WriteNext()
    {
        var waitMs = _syncDueMs is { } due ? (int)Math.Max(0, due - Environment.TickCount64) : Timeout.Infinite;
        for (; _saves.TryTake(out var save, waitMs); waitMs = 0)
        {
            file.Add(save);
            _syncDueMs ??= Environment.TickCount64 + SyncDelayMs;
        }

        var syncs = Environment.TickCount64 >= _syncDueMs;
        if (syncs || !_isFailing) Write(syncs);
    }

    private void Write(bool syncs)
    {
        // This schedules the retry in case the write fails.
        if (syncs) _syncDueMs = Environment.TickCount64 + SyncDelayMs;
        try
        {
            file.Write();
            if (!syncs) return;
            file.Sync();
            (_syncDueMs, _isFailing) = (null, false);
        }
        catch (DiskException failure)
        {
            if (!_isFailing) log.Limits.RateStartsNotSaved(failure.Message);
            _isFailing = true;
        }
    }
}
