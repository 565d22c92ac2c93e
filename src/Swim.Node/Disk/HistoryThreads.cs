using System.Collections.Concurrent;
using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>
/// Runs the core's jobs on history files, which archive finished workflows, so that the state loop never waits for that I/O. Jobs in the
/// same lane run in order on one thread, which starts with the lane's first job. The core limits the number of queued jobs.
/// </summary>
internal sealed class HistoryThreads(IDisk disk, long cacheBytes, Action<HistoryDone> onDone, Action<Exception> onFatal) : IDisposable
{
    private readonly Dictionary<HistoryLane, (BlockingCollection<HistoryJob> Jobs, Thread Thread)> _lanes = [];
    private readonly Lock _gate = new();
    private volatile bool _isStopping;

    public void Start(HistoryJob job)
    {
        lock (_gate)
        {
            if (_isStopping) return;
            if (!_lanes.TryGetValue(job.Lane, out var lane)) lane = _lanes[job.Lane] = StartLane(job.Lane);
            lane.Jobs.Add(job);
        }
    }

    /// <summary>
    /// Waits for the running jobs, so that nothing is written after the node has released its directory. Queued jobs are dropped.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isStopping) return;
            _isStopping = true;
        }

        foreach (var (jobs, thread) in _lanes.Values)
        {
            jobs.CompleteAdding();
            if (thread != Thread.CurrentThread) thread.Join();
        }
    }

    private (BlockingCollection<HistoryJob>, Thread) StartLane(HistoryLane lane)
    {
        var jobs = new BlockingCollection<HistoryJob>();
        var thread = new Thread(() => Run(jobs)) { IsBackground = true, Name = $"swim-{lane}" };
        thread.UnsafeStart();
        return (jobs, thread);
    }

    private void Run(BlockingCollection<HistoryJob> jobs)
    {
        var files = new HistoryDisk(disk, cacheBytes);
        try
        {
            while (TryRunNext(jobs, files)) continue;
        }
#pragma warning disable CA1031 // Whatever ends this thread must end the process: the core would wait for the job for ever.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            if (!_isStopping) onFatal(failure);
        }
    }

    // This is a separate method so that no local variable keeps a finished job and its archive entries alive while the thread waits.
    private bool TryRunNext(BlockingCollection<HistoryJob> jobs, HistoryDisk files)
    {
        if (!jobs.TryTake(out var job, Timeout.Infinite) || _isStopping) return false;
        onDone(job.Run(files));
        return true;
    }
}
