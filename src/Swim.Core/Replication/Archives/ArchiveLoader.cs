using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>
/// Loads archived workflows from history files into memory on demand, and evicts them again shortly afterward. The unit of loading is an
/// archive entry, which holds a workflow tree. An input that concerns an archived workflow waits here, and is then handled as if the
/// workflow had never left memory. See docs/internals/history.md.
/// </summary>
internal sealed class ArchiveLoader(TurnContext turn, CellStore store, HistoryJobRunner jobs, IArchiveUser user)
{
    // Concurrent reads are limited, because each result takes memory until the core has handled it.
    private const int RunningMax = 4;

    private readonly Queue<Waiter> _waiting = [];
    private readonly Queue<Waiter> _urgent = [];
    private readonly Queue<(Func<ReadArchiveEntries?> ChooseJob, Action<ArchiveReadResult?> OnDone)> _background = [];
    private readonly Queue<(LoadedEntry Entry, long UntilTicks)> _loaded = [];

    // The total size of the inputs that are waiting for a read.
    private long _waitingBytes;

    // The memory that the entries in `_loaded` take, without the large entries (see `TrackBytes`).
    private long _loadedBytes;
    private int _running;
    private int _waitingForMemory;
    private bool _wasUrgentLast;
    private bool _isBackgroundRunning;
    private bool _isReportingNoMemory;

    public ArchiveMemoryGate MemoryGate { get; } = new(turn, store, jobs);

    /// <summary>The number of archive entries that were loaded since startup.</summary>
    public long LoadedCount { get; private set; }

    public SealingOptions Options => field ??= turn.Settings.Sealing ?? new SealingOptions();

    /// <inheritdoc cref="IArchiveUser.FindInUse"/>
    public Predicate<WorkflowId> FindInUse() => user.FindInUse();

    /// <summary>
    /// Returns true if an archive entry must be loaded to know which workflows have this placement hash (the first half of an ID).
    /// </summary>
    public bool MustLoad(ulong place) => store.Find(Buckets.BucketOf(place))?.MustLoad(place) == true;

    /// <summary>
    /// Starts to load the archive entries for these placement hashes, on behalf of an input of the given size. Returns false if too many
    /// inputs are already waiting. Otherwise <paramref name="onDone"/> is called later, with true if all entries were readable. The
    /// callback must check <see cref="MustLoad"/> again. Urgent inputs have a queue of their own, which takes turns with the other.
    /// </summary>
    public bool TryLoad(IEnumerable<ulong> places, long bytes, Action<bool> onDone, bool isUrgent = false) => TryLoad(
        places.Distinct().SelectMany(place => store.Find(Buckets.BucketOf(place))?.Archive?.EntriesAt(place) ?? []), bytes, onDone,
        isUrgent);

    /// <summary>
    /// Does the same for the given archive entries. If any of them has to be read, those that are already loaded are read too, because they
    /// may be evicted in the meantime.
    /// </summary>
    public bool TryLoad(IEnumerable<ArchiveAddress> addresses, long bytes, Action<bool> onDone, bool isUrgent = false)
    {
        if (_isReportingNoMemory) return false;
        var isFull = isUrgent
            ? _urgent.Count + _waitingForMemory >= Options.WaitingMax
            : _waiting.Count + _running + _waitingForMemory >= Options.WaitingMax || _waitingBytes >= store.Resources.Shares.OfBuffer;
        if (isFull) return false;
        (isUrgent ? _urgent : _waiting).Enqueue(new Waiter([.. addresses.Distinct()], bytes, onDone));
        _waitingBytes += bytes;
        StartWaiting();
        return true;
    }

    /// <summary>
    /// Queues a read for repair or maintenance. Only one such read runs at a time. <paramref name="chooseJob"/> creates the job when its
    /// turn comes, and can return null to skip it. Otherwise <paramref name="onDone"/> receives the result, or null if the disk has failed.
    /// </summary>
    public void LoadInBackground(Func<ReadArchiveEntries?> chooseJob, Action<ArchiveReadResult?> onDone)
    {
        _background.Enqueue((chooseJob, onDone));
        StartBackground();
    }

    /// <summary>Evicts the archive entries whose time has expired, and the oldest entries while too many are loaded.</summary>
    public void OnTick()
    {
        while (store.History.LoadedEntries.TryDequeue(out var newlyLoaded)) KeepLoaded(newlyLoaded);
        EvictDue();
        MemoryGate.RunNext();
    }

    private void EvictDue()
    {
        if (_loaded.Count == 0) return;
        Predicate<WorkflowId>? isInUse = null;
        for (var remaining = _loaded.Count; remaining > 0 && ShouldEvict(_loaded.Peek().UntilTicks); remaining--)
        {
            var entry = _loaded.Dequeue().Entry;
            TrackBytes(entry, -entry.MemoryBytes);
            if (store.Find(entry.Address.Bucket) is not { } bucket || !bucket.IsLoaded(entry)) continue;
            isInUse ??= FindInUse();
            if (entry.Outline.Places.SelectMany(bucket.WorkflowsAt).Any(workflow => isInUse(workflow.Id))) KeepLoaded(entry);
            else bucket.Unload(entry);
        }
    }

    private bool ShouldEvict(long untilTicks) =>
        untilTicks <= turn.Now.Ticks || _loadedBytes > (store.Resources.IsMemoryFull ? 1 : 2) * store.Resources.Shares.OfBuffer;

    private void KeepLoaded(LoadedEntry entry)
    {
        _loaded.Enqueue((entry, turn.Now.After(Options.LoadedLifetime)));
        TrackBytes(entry, entry.MemoryBytes);
    }

    // A large entry doesn't count toward the cache limit. It has already waited for its memory, and evicting it early would mean reading it
    // again for each repair page.
    private void TrackBytes(LoadedEntry entry, long bytes)
    {
        if (entry.MemoryBytes > store.Resources.Shares.OfBuffer) store.History.TransientBytes += bytes;
        else _loadedBytes += bytes;
    }

    private void StartWaiting()
    {
        while (_running < RunningMax && TakeWaiter() is { } waiter)
        {
            _running++;
            var job = new ReadArchiveEntries(IsNeeded(waiter) ? waiter.Addresses : [], long.MaxValue);
            MemoryGate.RunWithAllowance(job, RunningMax, read =>
            {
                _running--;
                if (read is { IsOutOfMemory: true }) WaitForMemory(waiter, job, read.HeldBytes);
                else Complete(waiter, job, read);
                StartWaiting();
            });
        }
    }

    private Waiter? TakeWaiter()
    {
        _wasUrgentLast = _urgent.Count > 0 && (!_wasUrgentLast || _waiting.Count == 0);
        return (_wasUrgentLast ? _urgent : _waiting).TryDequeue(out var waiter) ? waiter : null;
    }

    private void WaitForMemory(Waiter waiter, ReadArchiveEntries job, long bytes)
    {
        _waitingForMemory++;
        MemoryGate.RunWhenMemoryIsFree(job, bytes, OnRead, () => IsNeeded(waiter));

        void OnRead(ArchiveReadResult? read)
        {
            _waitingForMemory--;
            Complete(waiter, job, read);
        }
    }

    // Another read may have loaded the same entries in the meantime.
    private bool IsNeeded(Waiter waiter) => waiter.Addresses.Exists(address => store.Find(address.Bucket)?.IsLoaded(address) != true);

    // If there was no memory, the callback will call `TryLoad` again. The flag makes that call fail, as if too many inputs were waiting.
    private void Complete(Waiter waiter, ReadArchiveEntries job, ArchiveReadResult? read)
    {
        _waitingBytes -= waiter.Bytes;
        ApplyResult(job, read);
        _isReportingNoMemory = read is { IsOutOfMemory: true };
        waiter.OnDone(read?.Unreadable.Exists(static address => address.IsAlive) == false);
        _isReportingNoMemory = false;
    }

    private void StartBackground()
    {
        while (!_isBackgroundRunning && _background.TryDequeue(out var next))
        {
            if (next.ChooseJob() is not { } job) continue;
            _isBackgroundRunning = true;
            var onDone = next.OnDone;
            MemoryGate.RunWithAllowance(job, concurrentJobs: 1, read =>
            {
                if (read is { IsOutOfMemory: true }) MemoryGate.RunWhenMemoryIsFree(job, read.HeldBytes, OnRead);
                else OnRead(read);
                _isBackgroundRunning = false;
                StartBackground();
            });

            void OnRead(ArchiveReadResult? read)
            {
                ApplyResult(job, read);
                onDone(read);
            }
        }
    }

    // An entry may have been changed, deleted or loaded while it was being read, so each entry is checked before it is used.
    private void ApplyResult(ReadArchiveEntries job, ArchiveReadResult? read)
    {
        foreach (var address in (read?.Unreadable ?? job.Addresses).Where(static address => address.IsAlive))
        {
            store.History.SuspectedBuckets.Add(address.Bucket);
            if (read is not null) jobs.OnDamaged(address.File);
        }

        foreach (var entry in read?.Entries ?? [])
        {
            if (!entry.Address.IsAlive) continue;
            if (store.Find(entry.Address.Bucket) is not { Archive: not null } bucket || bucket.IsLoaded(entry.Address)) continue;
            bucket.Load(entry);
            LoadedCount++;
        }
    }

    private sealed record Waiter(List<ArchiveAddress> Addresses, long Bytes, Action<bool> OnDone);
}
