using Swim.Core.Cells;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// Keeps reads of archive entries within the node's memory, on behalf of <c>ArchiveLoader</c>. The size of an entry is unknown until it is
/// read, so a job first runs with a small allowance. A job that needs more waits here until that much memory is available, and then runs
/// again. See docs/internals/history.md.
/// </summary>
internal sealed class PackRoom(ReplicaCall call, CellStore store, HistoryJobs jobs)
{
    // This timeout is longer than a loaded entry stays in memory, and longer than archiving needs to free memory. It is shorter than a
    // command's timeout.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    private readonly List<Waiter> _line = [];
    private bool _isRunning;
    private long _lastReadTicks;

    /// <summary>
    /// Runs a job with its share of the read buffer. If the result has <see cref="PacksRead.LacksRoom"/> set, the caller can retry with
    /// <see cref="Wait"/>.
    /// </summary>
    public void Try(ReadPacks job, int atOnce, Action<PacksRead?> then) =>
        jobs.Start(job with { RoomBytes = store.Commons.Shares.OfBuffer / atOnce }, then);

    /// <summary>
    /// Runs the job once the given number of bytes fits in memory. After a timeout, the callback gets a result that reports the lack of
    /// memory. If <paramref name="isNeeded"/> returns false before the job starts, nothing is read.
    /// </summary>
    public void Wait(ReadPacks job, long bytes, Action<PacksRead?> then, Func<bool>? isNeeded = null)
    {
        _line.Add(new Waiter(job, bytes, then, isNeeded ?? (static () => true), call.Now.Ticks));
        Tend();
    }

    /// <summary>Counts memory for archived data that is held outside the buckets. A negative value releases it.</summary>
    public void Hold(long bytes) => store.Commons.HoldOutside(bytes);

    /// <summary>
    /// Runs the next waiting job that fits, has timed out or is no longer needed. It is called on each tick and after each job.
    /// </summary>
    public void Tend()
    {
        if (_isRunning) return;
        if (_line.FindIndex(waiter => !waiter.IsNeeded() || Fits(waiter) || HasTimedOut(waiter)) is not (>= 0 and var at)) return;
        var next = _line[at];
        _line.RemoveAt(at);
        // Even a waiter that reads nothing runs an empty job, so that its callback gets a turn of its own.
        if (!next.IsNeeded()) Run(new ReadPacks([], 0), 0, next.Then);
        else if (Fits(next)) Run(next.Job, next.Bytes, next.Then);
        else Run(new ReadPacks([], 0), 0, _ => next.Then(PacksRead.WithoutRoom(next.Bytes)));
    }

    private bool Fits(Waiter waiter) => store.Commons.Use.CanLoad(waiter.Bytes);

    private bool HasTimedOut(Waiter waiter) => call.Now.Since(Math.Max(waiter.SinceTicks, _lastReadTicks)) >= Patience;

    private void Run(ReadPacks job, long bytes, Action<PacksRead?> then)
    {
        _isRunning = true;
        Hold(bytes);
        jobs.Start(job with { RoomBytes = bytes }, read =>
        {
            Hold(-bytes);
            if (bytes > 0) _lastReadTicks = call.Now.Ticks;
            then(read);
            _isRunning = false;
            Tend();
        });
    }

    private sealed record Waiter(ReadPacks Job, long Bytes, Action<PacksRead?> Then, Func<bool> IsNeeded, long SinceTicks);
}
