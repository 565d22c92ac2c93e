using Swim.Core.Cells;
using Swim.Core.Cells.Packs;
using Swim.Core.Primitives;

namespace Swim.Core.Replication.Packs;

/// <summary>
/// Brings packs into memory for whoever needs them, and takes them out again. An input about a sealed workflow waits here, and is then
/// handled as if the workflow had never left. Design: docs/internals/history.md.
/// </summary>
internal sealed class PackLoads(ReplicaCall call, CellStore store, HistoryJobs jobs, IPackUser user)
{
    // What was read waits in memory for its turn.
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

    /// <summary>How many packs were brought into memory since the start.</summary>
    public long LoadedCount { get; private set; }

    public SealingOptions Options => field ??= call.Settings.Sealing ?? new SealingOptions();

    /// <inheritdoc cref="IPackUser.FindInUse"/>
    public Predicate<WorkflowId> FindInUse() => user.FindInUse();

    /// <summary>True where a pack has to be read before anybody can say what is at a place.</summary>
    public bool MustLoad(ulong place) => store.Find(Buckets.BucketOf(place))?.MustLoad(place) == true;

    /// <summary>
    /// Reads what is sealed at these places, for an input of so many bytes. False where too much waits already. Otherwise
    /// <paramref name="then"/> is told later whether all could be read. It has to ask <see cref="MustLoad"/> again.
    /// </summary>
    public bool TryLoad(IEnumerable<ulong> places, long bytes, Action<bool> then) =>
        TryLoad(places.Distinct().SelectMany(place => store.Find(Buckets.BucketOf(place))?.Sealed?.At(place) ?? []), bytes, then);

    /// <summary>The same for packs. Those that are loaded are read too, since they may leave meanwhile.</summary>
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
    /// For repair and upkeep, of which one reads at a time. <paramref name="choose"/> is asked when its time has come, and may give null.
    /// Otherwise <paramref name="then"/> is told what was read, or null where the medium has failed.
    /// </summary>
    public void LoadInBackground(Func<ReadPacks?> choose, Action<PacksRead?> then)
    {
        _background.Enqueue((choose, then));
        StartBackground();
    }

    /// <summary>Unloads the packs whose time is over, and the oldest while too many are loaded.</summary>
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

    // A large pack has waited for its room, and would be read again for each page of it if it left early.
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

    // Another one may have brought the same packs meanwhile.
    private bool IsNeeded(Waiter waiter) => waiter.Addresses.Exists(address => store.Find(address.Bucket)?.IsLoaded(address) != true);

    // One that has found no room asks again, and is then refused as if too much waited.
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

    // A read may have been overtaken by a change.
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
