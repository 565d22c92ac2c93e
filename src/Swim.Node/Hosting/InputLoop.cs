using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Node.Platform;

namespace Swim.Node.Hosting;

/// <summary>
/// An event loop with a dedicated thread, which drives one of the node's state machines (a core). It runs inputs from a bounded queue, and
/// fires timers when they are due. Only this thread touches the core, so the core needs no locks. Inputs run in batches called turns.
/// </summary>
internal sealed class InputLoop : IDisposable
{
    // The longest time for which `RunInputs` keeps starting turns before the timers run again.
    private const long InputPhaseMsMax = 500;

    // A turn is limited, so that a flood of inputs can't delay timers and planning.
    private const int TurnInputsMax = 64;
    private const long TurnMsMax = 5;

    // `Dispose` waits only this long for the current input, because the input may never return.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly long _heapLimit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private readonly object _gate = new();
    private readonly Queue<Action<Now>> _inputs = new();

    // For each call whose input hasn't returned yet, an action that completes the call without a result.
    private readonly HashSet<Action> _openCalls = [];
    private readonly TimerQueue _timers = new();
    private readonly Action<Now, NodeTimer> _onTimer;
    private readonly Action<Exception> _onFatal;
    private readonly int _capacity;
    private readonly Thread _thread;
    private long _steps;
    private long _allocatedBeforeStep;
    private bool _wasHeapFilledByOthers;
    private bool _isStopping;
    private bool _isSuspended;
    private volatile bool _isAbandoned;

    public InputLoop(string name, int capacity, ThreadPriority priority, Action<Now, NodeTimer> onTimer, Action<Exception> onFatal)
    {
        (_capacity, _onTimer, _onFatal) = (capacity, onTimer, onFatal);
        _thread = new Thread(Run) { IsBackground = true, Name = name, Priority = priority };
    }

    /// <summary>The number of queued inputs.</summary>
    public int QueueLength
    {
        get
        {
            lock (_gate) return _inputs.Count;
        }
    }

    /// <summary>
    /// A counter that increases when an input or a timer starts and again when it returns, so it is odd while one is running. The watchdog
    /// reads it from another thread.
    /// </summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>
    /// True if the loop was disposed while an input was hanging. If that input ever continues, it must have no further effects.
    /// </summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>While true, the loop starts no further turn, as if its process were frozen.</summary>
    public bool IsSuspended
    {
        get => Volatile.Read(ref _isSuspended);
        set
        {
            lock (_gate)
            {
                _isSuspended = value;
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <summary>A callback that runs when an input throws, before the stack is unwound.</summary>
    public Action? OnThrowing { get; set; }

    /// <summary>A callback that runs after each turn. Without it, a turn has only one input.</summary>
    public Action<Now>? OnTurnEnded { get; init; }

    /// <summary>The source of the monotonic time that is passed to inputs and timers.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>A timer whose only purpose is to trigger a turn. If it is due several times, it fires only once.</summary>
    public NodeTimer? CoalescedTimer { get; init; }

    /// <summary>True if the heap is shared with an application.</summary>
    public bool IsInApplication { get; set; }

    public void Start() => _thread.Start();

    /// <summary>Queues an input. Returns false, and drops the input, if the queue is full or the loop has stopped.</summary>
    public bool TryPost(Action<Now> input) => Post(input, _capacity);

    /// <summary>
    /// Queues an input regardless of the queue's capacity. Use this for inputs that must not be lost, such as results that the core has
    /// requested, whose number is therefore bounded.
    /// </summary>
    public bool Post(Action<Now> input) => Post(input, int.MaxValue);

    /// <summary>
    /// Queues an input regardless of the queue's capacity, and returns its result. Returns the default value if the loop stops first. The
    /// task doesn't complete while the loop is stalled.
    /// </summary>
    public Task<T?> CallAsync<T>(Func<Now, T?> input) => CallAsync(input, int.MaxValue);

    /// <summary>Like <c>CallAsync</c>, but also returns the default value if the queue is full.</summary>
    public Task<T?> TryCallAsync<T>(Func<Now, T?> input) => CallAsync(input, _capacity);

    /// <summary>
    /// Keeps the loop from taking an input until <paramref name="post"/> returns, so that the inputs that it posts can share a turn.
    /// </summary>
    public void PostTogether(Action post)
    {
        lock (_gate) post();
    }

    /// <summary>Schedules <paramref name="timer"/>. Call this only on the loop's thread.</summary>
    public void SetTimer(NodeTimer timer, long dueTicks) => _timers.Add(timer, dueTicks);

    /// <summary>Stops the thread after the current input, or abandons the thread if that input doesn't return in time.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopping = true;
            _inputs.Clear();
            Monitor.Pulse(_gate);
            CompleteOpenCalls();
        }

        if (Thread.CurrentThread != _thread && _thread.IsAlive) _isAbandoned = !_thread.Join(StopTimeout);
    }

    private bool Post(Action<Now> input, int capacity)
    {
        lock (_gate)
        {
            if (_isStopping || _inputs.Count >= capacity) return false;
            _inputs.Enqueue(input);
            if (_inputs.Count == 1) Monitor.Pulse(_gate);
            return true;
        }
    }

    private Task<T?> CallAsync<T>(Func<Now, T?> input, int capacity)
    {
        var result = new TaskCompletionSource<T?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Action giveUp = () => result.TrySetResult(default);
        lock (_gate)
        {
            if (Post(Serve, capacity)) _openCalls.Add(giveUp);
            else giveUp();
        }

        return result.Task;

        void Serve(Now now)
        {
            result.TrySetResult(input(now));
            lock (_gate) _openCalls.Remove(giveUp);
        }
    }

    private void CompleteOpenCalls()
    {
        try
        {
            lock (_gate)
            {
                foreach (var giveUp in _openCalls) giveUp();
                _openCalls.Clear();
            }
        }
        catch (OutOfMemoryException)
        {
            // The loop may be stopping because the heap is full, and another exception on its thread would end the process.
        }
    }

    private void Run()
    {
        try
        {
            Action<NodeTimer> fire = Fire;
            while (true)
            {
                var startedAt = HostClock.Read(Clock).Ticks;
                _timers.FireDue(startedAt, CoalescedTimer, fire);
                if (!RunInputs(startedAt)) break;
            }
        }
#pragma warning disable CA1031 // A core that threw is in no known state: whatever it was must end the node.
        catch (Exception failure) when (OnUnhandledException(failure))
#pragma warning restore CA1031
        {
            lock (_gate) _isStopping = true;
            if (!_isAbandoned) _onFatal(failure);
            CompleteOpenCalls();
        }
    }

    // This runs as an exception filter, before the stack is unwound, so that `OnThrowing` can see which workflow caused the exception. It
    // always returns true.
    private bool OnUnhandledException(Exception failure)
    {
        // A finally block can replace an OutOfMemoryException with another exception, which then comes here too.
        _wasHeapFilledByOthers |= OutOfMemory.Caused(failure) && IsHeapFilledByOthers();

        // `OnThrowing` lets the host blame the current workflow, which it records in the data directory. No workflow is to blame for a
        // failing disk or for a heap that other code has filled. If the loop was abandoned, the directory may belong to another node by
        // now.
        if (failure is not DiskException && !_isAbandoned && !_wasHeapFilledByOthers)
        {
            try
            {
                OnThrowing?.Invoke();
            }
            catch (OutOfMemoryException)
            {
                // An exception in a filter would leave the original exception unhandled, and end the process.
            }
        }

        return true;
    }

    // Returns true if other code probably caused an OutOfMemoryException. The current input must have allocated less than an eighth of the
    // heap limit, and the heap must be either shared with an application or more than half full.
    private bool IsHeapFilledByOthers() => GC.GetAllocatedBytesForCurrentThread() - _allocatedBeforeStep < _heapLimit / 8
        && (IsInApplication || GC.GetTotalMemory(forceFullCollection: false) > _heapLimit / 2);

    private void Step()
    {
        _allocatedBeforeStep = GC.GetAllocatedBytesForCurrentThread();
        Volatile.Write(ref _steps, _steps + 1);
    }

    private void Fire(NodeTimer timer)
    {
        if (_isAbandoned) return;
        Step();
        _onTimer(HostClock.Read(Clock), timer);
        Step();
    }

    // Gives inputs as much time as the timers just took, so that a timer that runs longer than its period can't starve them. Returns false
    // if the loop is stopping.
    private bool RunInputs(long timersStartedAt)
    {
        var now = HostClock.Read(Clock).Ticks;
        var until = now + Math.Min(now - timersStartedAt, InputPhaseMsMax * Now.TicksPerMs);
        do
        {
            if (!TryTake(out var input)) return false;
            if (input is not null) RunTurn(input);
        }
        while (HostClock.Read(Clock).Ticks < until && QueueLength > 0);
        return true;
    }

    private void RunTurn(Action<Now> first)
    {
        var now = HostClock.Read(Clock);
        var until = now.Ticks + (TurnMsMax * Now.TicksPerMs);
        var remaining = OnTurnEnded is null ? 1 : TurnInputsMax;
        for (var input = first; input is not null; input = --remaining > 0 && now.Ticks < until ? TryDequeue() : null)
        {
            Run(input, now);
            now = HostClock.Read(Clock);
        }

        if (OnTurnEnded is { } endTurn && !_isAbandoned) Run(endTurn, now);
    }

    private void Run(Action<Now> input, Now now)
    {
        Step();
        input(now);
        Step();
    }

    private Action<Now>? TryDequeue()
    {
        lock (_gate) return !_isStopping && _inputs.TryDequeue(out var input) ? input : null;
    }

    // Waits for an input. Returns false if the loop is stopping. The input is null if a timer becomes due first.
    private bool TryTake(out Action<Now>? input)
    {
        lock (_gate)
        {
            if (_inputs.Count == 0 && !_isStopping) Monitor.Wait(_gate, MsUntilNextTimer());
            while (_isSuspended && !_isStopping) Monitor.Wait(_gate);
            _inputs.TryDequeue(out input);
            return !_isStopping;
        }
    }

    private int MsUntilNextTimer()
    {
        if (_timers.NextDueTicks is not { } due) return Timeout.Infinite;
        var ticks = Math.Max(0, due - HostClock.Read(Clock).Ticks);
        return (int)Math.Min(int.MaxValue, (ticks + Now.TicksPerMs - 1) / Now.TicksPerMs);
    }
}
