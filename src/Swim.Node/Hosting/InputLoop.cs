using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Storage;
using Swim.Node.Platform;

namespace Swim.Node.Hosting;

/// <summary>
/// One thread that feeds a core: inputs from a bounded queue, and timers when they are due. Everything a core touches happens
/// here, so cores need no locks.
/// </summary>
internal sealed class InputLoop : IDisposable
{
    private const long InputsMsMax = 500;

    // Of one turn: a flood of inputs must not keep timers and planning out.
    private const int TurnInputsMax = 64;
    private const long TurnMsMax = 5;

    // An input that takes longer is not waited for at the end: it may never return.
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(5);

    private readonly long _heapLimit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private readonly object _gate = new();
    private readonly Queue<Action<Now>> _inputs = new();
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

    /// <summary>Inputs that wait.</summary>
    public int Waiting
    {
        get
        {
            lock (_gate) return _inputs.Count;
        }
    }

    /// <summary>Rises when an input or a timer begins and when it ends, so it is odd while one runs. Of any thread.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>True where it was disposed of during an input that did not return. That input must do nothing more.</summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>While true, the loop begins no further turn, as if its process were frozen.</summary>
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

    /// <summary>Called when an input throws, while its stack still stands.</summary>
    public Action? OnThrowing { get; set; }

    /// <summary>Called after a turn: some inputs that waited already, taken one after another.</summary>
    public Action<Now>? OnTurnEnded { get; init; }

    /// <summary>Gives the ticks of inputs and timers.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>A timer that only asks for a turn. Where it is due several times, one call serves them all.</summary>
    public NodeTimer? Coalesced { get; init; }

    /// <summary>True if the heap is shared with an application.</summary>
    public bool IsInApplication { get; set; }

    public void Start() => _thread.Start();

    /// <summary>Queues an input; false when the queue is full or the loop has stopped, and then nothing happens.</summary>
    public bool TryPost(Action<Now> input) => Post(input, _capacity);

    /// <summary>Queues an input that must not be lost: one a core waits for, of which there are never more than it asked for.</summary>
    public bool Post(Action<Now> input) => Post(input, int.MaxValue);

    /// <summary>Keeps the loop from taking an input until <paramref name="post"/> returns, so that its inputs can share a turn.</summary>
    public void PostTogether(Action post)
    {
        lock (_gate) post();
    }

    /// <summary>Calls back with <paramref name="timer"/> when it is due. Only from inputs of this loop.</summary>
    public void SetTimer(NodeTimer timer, long dueTicks) => _timers.Add(timer, dueTicks);

    /// <summary>Ends the thread after the input at hand, or abandons it.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isStopping = true;
            _inputs.Clear();
            Monitor.Pulse(_gate);
        }

        if (Thread.CurrentThread != _thread && _thread.IsAlive) _isAbandoned = !_thread.Join(EndPatience);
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

    private void Run()
    {
        try
        {
            Action<NodeTimer> fire = Fire;
            while (true)
            {
                var began = HostClock.Read(Clock).Ticks;
                _timers.FireDue(began, Coalesced, fire);
                if (!RunInputs(began)) break;
            }
        }
#pragma warning disable CA1031 // A core that threw is in no known state: whatever it was must end the node.
        catch (Exception failure) when (TellOfThrow(failure))
#pragma warning restore CA1031
        {
            lock (_gate) _isStopping = true;
            if (!_isAbandoned) _onFatal(failure);
        }
    }

    private bool TellOfThrow(Exception failure)
    {
        // A finally block can replace an OutOfMemoryException with another exception, which then comes here too.
        _wasHeapFilledByOthers |= OutOfMemory.Caused(failure) && IsHeapFilledByOthers();

        // A failing disk is nobody's fault, and the directory of an abandoned loop may be another node's by now.
        if (failure is not DiskException && !_isAbandoned && !_wasHeapFilledByOthers)
        {
            try
            {
                OnThrowing?.Invoke();
            }
            catch (OutOfMemoryException)
            {
                // An exception in a filter would leave the first one unhandled, and end the process.
            }
        }

        return true;
    }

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

    // Inputs get as much time as the timers took: one that takes longer than its period must not keep them out. False when the loop ends.
    private bool RunInputs(long timersBegan)
    {
        var now = HostClock.Read(Clock).Ticks;
        var until = now + Math.Min(now - timersBegan, InputsMsMax * Now.TicksPerMs);
        do
        {
            if (!TryTake(out var input)) return false;
            if (input is not null) RunTurn(input);
        }
        while (HostClock.Read(Clock).Ticks < until && Waiting > 0);
        return true;
    }

    private void RunTurn(Action<Now> first)
    {
        var now = HostClock.Read(Clock);
        var until = now.Ticks + (TurnMsMax * Now.TicksPerMs);
        var left = OnTurnEnded is null ? 1 : TurnInputsMax;
        for (var input = first; input is not null; input = --left > 0 && now.Ticks < until ? TakeWaiting() : null)
        {
            Run(input, now);
            now = HostClock.Read(Clock);
        }

        if (OnTurnEnded is { } end && !_isAbandoned) Run(end, now);
    }

    private void Run(Action<Now> input, Now now)
    {
        Step();
        input(now);
        Step();
    }

    private Action<Now>? TakeWaiting()
    {
        lock (_gate) return !_isStopping && _inputs.TryDequeue(out var input) ? input : null;
    }

    // False when the loop ends; a null input when a timer is due first.
    private bool TryTake(out Action<Now>? input)
    {
        lock (_gate)
        {
            if (_inputs.Count == 0 && !_isStopping) Monitor.Wait(_gate, UntilNextTimer());
            while (_isSuspended && !_isStopping) Monitor.Wait(_gate);
            _inputs.TryDequeue(out input);
            return !_isStopping;
        }
    }

    private int UntilNextTimer()
    {
        if (_timers.NextDueTicks is not { } due) return Timeout.Infinite;
        var ticks = Math.Max(0, due - HostClock.Read(Clock).Ticks);
        return (int)Math.Min(int.MaxValue, (ticks + Now.TicksPerMs - 1) / Now.TicksPerMs);
    }
}
