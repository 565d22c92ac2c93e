using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Keeps reads of archive entries within the node's memory, on behalf of <c>ArchiveLoader</c>. The size of an entry is unknown until it is
/// read, so a job first runs with a small allowance. A job that needs more waits here until that much memory is available, and then runs
/// again. See docs/internals/history.md.
/// </summary>
internal sealed class ArchiveMemoryGate(TurnContext turn, CellStore store, HistoryJobRunner jobs)
{
    // This timeout is longer than a loaded entry stays in memory, and longer than archiving needs to free memory. It is shorter than a
    // command's timeout.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(4);

    private readonly List<Waiter> _waiters = [];
    private bool _isRunning;

    // The time when the last job that reserved memory has finished. A waiter's timeout restarts then, because the queue is making progress.
    private long _lastReadTicks;

    /// <summary>
    /// Runs a job with its share of the read buffer. If the result has <see cref="ArchiveReadResult.IsOutOfMemory"/> set, the caller can
    /// retry with <see cref="RunWhenMemoryIsFree"/>.
    /// </summary>
    public void RunWithAllowance(ReadArchiveEntries job, int concurrentJobs, Action<ArchiveReadResult?> onDone) =>
        jobs.Start(job with { MemoryLimitBytes = store.Resources.Shares.OfBuffer / concurrentJobs }, onDone);

    /// <summary>
    /// Runs the job once the given number of bytes fits in memory. After a timeout, the callback gets a result that reports the lack of
    /// memory. If <paramref name="isNeeded"/> returns false before the job starts, nothing is read.
    /// </summary>
    public void RunWhenMemoryIsFree(ReadArchiveEntries job, long bytes, Action<ArchiveReadResult?> onDone, Func<bool>? isNeeded = null)
    {
        _waiters.Add(new Waiter(job, bytes, onDone, isNeeded ?? (static () => true), turn.Now.Ticks));
        RunNext();
    }

    /// <summary>Counts memory for archived data that is held outside the buckets. A negative value releases it.</summary>
    public void Reserve(long bytes) => store.Resources.ChargeTransient(bytes);

    /// <summary>
    /// Runs the next waiting job that fits, has timed out or is no longer needed. It is called on each tick and after each job.
    /// </summary>
    public void RunNext()
    {
        if (_isRunning) return;
        if (_waiters.FindIndex(waiter => !waiter.IsNeeded() || Fits(waiter) || HasTimedOut(waiter)) is not (>= 0 and var index)) return;
        var next = _waiters[index];
        _waiters.RemoveAt(index);
        // Even a waiter that reads nothing runs an empty job, so that its callback is invoked as a separate input and not from this call.
        if (!next.IsNeeded()) Run(new ReadArchiveEntries([], 0), 0, next.OnDone);
        else if (Fits(next)) Run(next.Job, next.Bytes, next.OnDone);
        else Run(new ReadArchiveEntries([], 0), 0, _ => next.OnDone(ArchiveReadResult.OutOfMemory(next.Bytes)));
    }

    private bool Fits(Waiter waiter) => store.Resources.Usage.CanLoad(waiter.Bytes);

    private bool HasTimedOut(Waiter waiter) => turn.Now.Since(Math.Max(waiter.SinceTicks, _lastReadTicks)) >= WaitTimeout;

    private void Run(ReadArchiveEntries job, long bytes, Action<ArchiveReadResult?> onDone)
    {
        _isRunning = true;
        Reserve(bytes);
        jobs.Start(job with { MemoryLimitBytes = bytes }, read =>
        {
            Reserve(-bytes);
            if (bytes > 0) _lastReadTicks = turn.Now.Ticks;
            onDone(read);
            _isRunning = false;
            RunNext();
        });
    }

    private sealed record Waiter(
        ReadArchiveEntries Job, long Bytes, Action<ArchiveReadResult?> OnDone, Func<bool> IsNeeded, long SinceTicks);
}
