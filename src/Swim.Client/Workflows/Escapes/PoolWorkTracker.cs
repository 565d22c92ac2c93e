using System.Collections.Concurrent;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Tracks the thread pool work that a workflow method queues while it handles one input, to detect code that escapes from its deterministic
/// scheduler. Queuing work isn't an escape in itself, because the code may just have woken a background logger. So the work is held until
/// the code is idle, and then the workflow waits for it.
/// </summary>
/// <remarks>
/// If the work calls back into the workflow, the scheduler therefore notices that before the decision is stored, however busy the pool is.
/// </remarks>
internal sealed class PoolWorkTracker(TimeSpan holdTimeout)
{
    // The pool resets a thread's name after each work item. That is its only public sign that an item has finished.
    private const string BusyThreadName = "Swim tracked work";

    // These limits bound the wait, because the application's work may run or spawn more work forever, and an inlined task is never
    // dequeued.
    private const int PollsMax = 1_000;
    private const int DepthMax = 8;
    private const int ItemsMax = 10_000;

    private static readonly TimeSpan PoolTimeout = TimeSpan.FromSeconds(5);
    private static readonly ConcurrentDictionary<long, Item> Queued = new();

    [ThreadStatic]
    private static Item? _running;

    private readonly TaskCompletionSource _released = new();
    private readonly List<Item> _items = [];
    private readonly Lock _lock = new();
    private bool _isClosed;

    public bool IsRunning
    {
        get
        {
            lock (_lock) return _items.Exists(static item => item is { IsStarted: true, IsFinished: false });
        }
    }

    /// <summary>Tracks a new work item if workflow code has queued it, or if a tracked item has.</summary>
    public static void OnQueued(long id, PoolWorkTracker? tracker)
    {
        if (tracker is not null) tracker.Add(id, 0);
        else if (_running is { Depth: < DepthMax, IsFinished: false } parent) parent.Owner.Add(id, parent.Depth + 1);
    }

    /// <summary>
    /// Runs on a pool thread just before it executes a work item. If the item is tracked, this blocks until the work is released.
    /// </summary>
    public static void OnDequeued(long id)
    {
        _running?.Finish();
        _running = null;
        // Every work item of the process passes here, and unlike a removal, a lookup takes no lock.
        if (!Queued.ContainsKey(id) || !Queued.TryRemove(id, out var item)) return;
        item.Start();
        item.Owner.Hold();
        _running = item;
    }

    public void Release() => _released.TrySetResult();

    /// <summary>Lets the work run and waits for it. Returns false if the pool is too busy to start it.</summary>
    public bool Wait(Func<bool> hasEscaped)
    {
        Release();
        var spinner = default(SpinWait);
        for (var index = 0; ShouldWait() && ItemAt(index) is { } item; index++)
        {
            if (!item.IsStarted && !WaitForQueues()) return false;
            while (!item.IsFinished && ShouldWait()) spinner.SpinOnce();
        }

        return true;

        bool ShouldWait() => spinner.Count < PollsMax && !hasEscaped();
    }

    public void Close()
    {
        Release();
        lock (_lock)
        {
            _isClosed = true;
            foreach (var item in _items) Queued.TryRemove(KeyValuePair.Create(item.Id, item));
            _items.Clear();
        }
    }

    // Sends a marker through this thread's local queue and the global queue. The timeout also keeps the markers from being inlined.
    private static bool WaitForQueues() =>
        Task.WhenAll(Marker(TaskCreationOptions.None), Marker(TaskCreationOptions.PreferFairness)).Wait(PoolTimeout);

    private static Task Marker(TaskCreationOptions options) =>
        Task.Factory.StartNew(static () => { }, CancellationToken.None, options, TaskScheduler.Default);

    // One timeout releases all items, so that code which never becomes idle cannot keep taking the application's threads.
    private void Hold()
    {
        if (!_released.Task.Wait(holdTimeout)) Release();
    }

    private Item? ItemAt(int index)
    {
        lock (_lock) return _items.ElementAtOrDefault(index);
    }

    private void Add(long id, int depth)
    {
        lock (_lock)
        {
            if (!_isClosed && _items.Count < ItemsMax) _items.Add(Queued[id] = new Item(this, id, depth));
        }
    }

    private sealed class Item(PoolWorkTracker owner, long id, int depth)
    {
        private volatile Thread? _thread;
        private volatile bool _isFinished;

        public PoolWorkTracker Owner => owner;

        public long Id => id;

        public int Depth => depth;

        public bool IsStarted => _thread is not null;

        public bool IsFinished => _isFinished || _thread is { Name: not BusyThreadName };

        public void Start()
        {
            Thread.CurrentThread.Name = BusyThreadName;
            _thread = Thread.CurrentThread;
        }

        public void Finish() => _isFinished = true;
    }
}
