using Swim.Core.Cells;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// Reads packs within the node's memory. Nobody knows the size of a pack before it is read, so a job first gets a small allowance. One that
/// needs more waits here until that fits, and then runs again. Design: docs/internals/history.md.
/// </summary>
internal sealed class PackRoom(ReplicaCall call, CellStore store, HistoryJobs jobs)
{
    // Longer than a loaded pack stays, and than sealing needs to make room. Shorter than a command waits for its answer.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    private readonly List<Waiter> _line = [];
    private bool _isRunning;
    private long _lastReadTicks;

    /// <summary>Runs one of so many jobs that share a buffer. Where its result <see cref="PacksRead.LacksRoom"/>, it may <see cref="Wait"/>.</summary>
    public void Try(ReadPacks job, int atOnce, Action<PacksRead?> then) =>
        jobs.Start(job with { RoomBytes = store.Commons.Shares.OfBuffer / atOnce }, then);

    /// <summary>
    /// Runs the job once so many bytes fit. If no room comes, it tries nothing and says that it lacks room. <paramref name="isNeeded"/> is
    /// asked before it begins, and where it is not, nothing is read.
    /// </summary>
    public void Wait(ReadPacks job, long bytes, Action<PacksRead?> then, Func<bool>? isNeeded = null)
    {
        _line.Add(new Waiter(job, bytes, then, isNeeded ?? (static () => true), call.Now.Ticks));
        Tend();
    }

    /// <summary>Counts packs that are in memory outside the buckets, or counts them no longer.</summary>
    public void Hold(long bytes) => store.Commons.HoldOutside(bytes);

    /// <summary>Time has passed, or a job is done.</summary>
    public void Tend()
    {
        if (_isRunning) return;
        if (_line.FindIndex(waiter => !waiter.IsNeeded() || Fits(waiter) || HasTimedOut(waiter)) is not (>= 0 and var at)) return;
        var next = _line[at];
        _line.RemoveAt(at);
        // Each gets its answer from a job, and so in a turn of its own.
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
