using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// Loads archived workflows from history files into memory on demand, and evicts them again shortly afterward. The unit of loading is an
/// archive entry, which holds a workflow tree. An input that concerns an archived workflow waits here, and is then handled as if the
/// workflow had never left memory. See docs/internals/history.md.
/// </summary>
internal sealed class PackLoads(ReplicaCall call, CellStore store, HistoryJobs jobs, IPackUser user)
{
    // Concurrent reads are limited, because each result takes memory until its turn.
    private const int RunningMax = 4;

    private readonly Queue<Waiter> _waiting = [];
    private readonly Queue<(Func<ReadPacks?> Choose, Action<PacksRead?> Then)> _background = [];
    private readonly Queue<(LoadedPack Pack, long UntilTicks)> _loaded = [];
    private long _waitingBytes;
    private long _loadedBytes;
    private int _running;
    private int _withoutRoom;
    private bool _isBackgroundRunning;
    private bool _hasFoundNoRoom;

    public PackRoom Room { get; } = new(call, store, jobs);

    /// <summary>The number of archive entries that were loaded since startup.</summary>
    public long LoadedCount { get; private set; }

    public SealingOptions Options => field ??= call.Settings.Sealing ?? new SealingOptions();

    /// <inheritdoc cref="IPackUser.FindInUse"/>
    public Predicate<WorkflowId> FindInUse() => user.FindInUse();

    /// <summary>
    /// Returns true if an archive entry must be loaded to know which workflows have this placement hash (the first half of an ID).
    /// </summary>
    public bool MustLoad(ulong place) => store.Find(Buckets.BucketOf(place))?.MustLoad(place) == true;

    /// <summary>
    /// Starts to load the archive entries for these placement hashes, on behalf of an input of the given size. Returns false if too many
    /// inputs are already waiting. Otherwise <paramref name="then"/> is called later, with true if all entries were readable. The callback
    /// must check <see cref="MustLoad"/> again.
    /// </summary>
    public bool TryLoad(IEnumerable<ulong> places, long bytes, Action<bool> then) =>
        TryLoad(places.Distinct().SelectMany(place => store.Find(Buckets.BucketOf(place))?.Sealed?.At(place) ?? []), bytes, then);

    /// <summary>
    /// Does the same for the given archive entries. Entries that are already loaded are read too, because they may be evicted in the
    /// meantime.
    /// </summary>
    public bool TryLoad(IEnumerable<PackAddress> addresses, long bytes, Action<bool> then)
    {
        if (_hasFoundNoRoom) return false;
        if (_waiting.Count + _running + _withoutRoom >= Options.WaitingMax || _waitingBytes >= store.Commons.Shares.OfBuffer) return false;
        _waiting.Enqueue(new Waiter([.. addresses.Distinct()], bytes, then));
        _waitingBytes += bytes;
        StartWaiting();
        return true;
    }

    /// <summary>
    /// Queues a read for repair or maintenance. Only one such read runs at a time. <paramref name="choose"/> creates the job when its turn
    /// comes, and can return null to skip it. Otherwise <paramref name="then"/> receives the result, or null if the disk has failed.
    /// </summary>
    public void LoadInBackground(Func<ReadPacks?> choose, Action<PacksRead?> then)
    {
        _background.Enqueue((choose, then));
        StartBackground();
    }

    /// <summary>Evicts the archive entries whose time has expired, and the oldest entries while too many are loaded.</summary>
    public void Tend()
    {
        while (store.History.Loaded.TryDequeue(out var fresh)) Keep(fresh);
        Unload();
        Room.Tend();
    }

    private void Unload()
    {
        if (_loaded.Count == 0) return;
        Predicate<WorkflowId>? isInUse = null;
        for (var left = _loaded.Count; left > 0 && IsDue(_loaded.Peek().UntilTicks); left--)
        {
            var pack = _loaded.Dequeue().Pack;
            Count(pack, -pack.HeldBytes);
            if (store.Find(pack.Address.Bucket) is not { } bucket || !bucket.IsLoaded(pack)) continue;
            isInUse ??= FindInUse();
            if (pack.Outline.Places.SelectMany(bucket.WorkflowsAt).Any(workflow => isInUse(workflow.Id))) Keep(pack);
            else bucket.Unload(pack);
        }
    }

    private bool IsDue(long untilTicks) =>
        untilTicks <= call.Now.Ticks || _loadedBytes > (store.Commons.IsTight ? 1 : 2) * store.Commons.Shares.OfBuffer;

    private void Keep(LoadedPack pack)
    {
        _loaded.Enqueue((pack, call.Now.After(Options.LoadedLife)));
        Count(pack, pack.HeldBytes);
    }

    // A large entry doesn't count toward the cache limit. It has already waited for its memory, and evicting it early would mean reading it
    // again for each repair page.
    private void Count(LoadedPack pack, long bytes)
    {
        if (pack.HeldBytes > store.Commons.Shares.OfBuffer) store.History.ReadBytes += bytes;
        else _loadedBytes += bytes;
    }

    private void StartWaiting()
    {
        while (_running < RunningMax && _waiting.TryDequeue(out var waiter))
        {
            _running++;
            var job = new ReadPacks(IsNeeded(waiter) ? waiter.Addresses : [], long.MaxValue);
            Room.Try(job, RunningMax, read =>
            {
                _running--;
                if (read is { LacksRoom: true }) WaitForRoom(waiter, job, read.HeldBytes);
                else End(waiter, job, read);
                StartWaiting();
            });
        }
    }

    private void WaitForRoom(Waiter waiter, ReadPacks job, long bytes)
    {
        _withoutRoom++;
        Room.Wait(job, bytes, OnRead, () => IsNeeded(waiter));

        void OnRead(PacksRead? read)
        {
            _withoutRoom--;
            End(waiter, job, read);
        }
    }

    // Another read may have loaded the same entries in the meantime.
    private bool IsNeeded(Waiter waiter) => waiter.Addresses.Exists(address => store.Find(address.Bucket)?.IsLoaded(address) != true);

    // If there was no memory, the callback will call `TryLoad` again. The flag makes that call fail, as if too many inputs were waiting.
    private void End(Waiter waiter, ReadPacks job, PacksRead? read)
    {
        _waitingBytes -= waiter.Bytes;
        Take(job, read);
        _hasFoundNoRoom = read is { LacksRoom: true };
        waiter.Then(read?.Unreadable.Exists(static address => address.IsAlive) == false);
        _hasFoundNoRoom = false;
    }

    private void StartBackground()
    {
        while (!_isBackgroundRunning && _background.TryDequeue(out var next))
        {
            if (next.Choose() is not { } job) continue;
            _isBackgroundRunning = true;
            var then = next.Then;
            Room.Try(job, atOnce: 1, read =>
            {
                if (read is { LacksRoom: true }) Room.Wait(job, read.HeldBytes, OnRead);
                else OnRead(read);
                _isBackgroundRunning = false;
                StartBackground();
            });

            void OnRead(PacksRead? read)
            {
                Take(job, read);
                then(read);
            }
        }
    }

    // An entry may have been changed, deleted or loaded while it was being read, so each entry is checked before it is used.
    private void Take(ReadPacks job, PacksRead? read)
    {
        foreach (var address in (read?.Unreadable ?? job.Addresses).Where(static address => address.IsAlive))
        {
            store.History.SuspectedBuckets.Add(address.Bucket);
            if (read is not null) jobs.OnDamaged(address.File);
        }

        foreach (var pack in read?.Packs ?? [])
        {
            if (!pack.Address.IsAlive) continue;
            if (store.Find(pack.Address.Bucket) is not { Sealed: not null } bucket || bucket.IsLoaded(pack.Address)) continue;
            bucket.Load(pack);
            LoadedCount++;
        }
    }

    private sealed record Waiter(List<PackAddress> Addresses, long Bytes, Action<bool> Then);
}
