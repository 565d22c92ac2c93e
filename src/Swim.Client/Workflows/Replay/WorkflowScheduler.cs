using System.Diagnostics;
using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Runs the code of one workflow method instance from a single queue on one thread, so that the order of its inputs determines the order of
/// everything else. That makes the method replayable. If the code escapes, for example by continuing on the thread pool, the scheduler
/// blocks the run and halts permanently.
/// </summary>
internal sealed class WorkflowScheduler(SourceLine start, Action onLateEscape) : TaskScheduler
{
    // This value flows with the method's execution context, so its change callback notices every thread on which the code continues.
    private static readonly AsyncLocal<WorkflowScheduler?> Owner = new(static change => change.CurrentValue?.OnContextEntered());

    /// <summary>The tasks to run, and the detours that stand in for tasks.</summary>
    private readonly Queue<object> _queue = new();
    private BlockReason? _blockReason;

    /// <summary>The execution context of the current attempt, in which <c>RunOutside</c> runs code.</summary>
    private ExecutionContext? _attemptContext;

    /// <summary>The thread that is running the instance, or 0 between decisions.</summary>
    private volatile int _threadId;
    private volatile bool _isHalted;
    private volatile bool _allowsBackgroundCode;
    private bool _isDraining;

    /// <summary>Gets the first reason why the run was blocked, or null.</summary>
    public BlockReason? BlockReason => Volatile.Read(ref _blockReason);

    public bool IsHalted => _isHalted;

    /// <summary>Gets or sets the last known source location of the method's code, for error messages.</summary>
    public SourceLine LastSeen { get; set; } = start;

    /// <summary>Gets or sets whether code that the method started may run on other threads, provided that it doesn't call back.</summary>
    public bool AllowsBackgroundCode
    {
        get => _allowsBackgroundCode;
        set => _allowsBackgroundCode = value;
    }

    public override int MaximumConcurrencyLevel => 1;

    private bool IsOnOwnThread => _threadId == Environment.CurrentManagedThreadId;

    /// <summary>Runs <paramref name="work"/>, with the calling thread as the only thread that may run the instance's code.</summary>
    public void RunOnThisThread(Action work, ExecutionContext? attemptContext)
    {
        _attemptContext = attemptContext;
        _threadId = Environment.CurrentManagedThreadId;
        Guard(work);
        _threadId = 0;
        _attemptContext = null;
    }

    /// <summary>Stops running the instance's code. Any thread may call this method.</summary>
    public void Halt() => _isHalted = true;

    /// <summary>Halts the instance and records the reason, unless it is already blocked. Any thread may call this method.</summary>
    public void Block(BlockReason reason)
    {
        Interlocked.CompareExchange(ref _blockReason, reason, null);
        Halt();
    }

    /// <summary>Returns true if this scheduler is running the caller. Otherwise, blocks the run and returns false.</summary>
    public bool CheckCaller()
    {
        if (IsOnOwnThread && _isDraining) return true;
        BlockAsEscaped();
        return false;
    }

    public void Post(Action code) => new Task(() => RunAsOwner(code), TaskCreationOptions.DenyChildAttach).Start(this);

    public void KeepPlaceFor(PoolDetour detour) => _queue.Enqueue(detour);

    /// <summary>Completes a step from outside the queue, where only forwarding may enter the method's context.</summary>
    public static void CompleteStep(Action complete)
    {
        // Without runtime events, code after `ConfigureAwait(false)` is reliably detected only if it continues inline.
        if (RuntimeAsync.IsSupported && RuntimeEventListener.IsListening)
            SynchronizationContext.SetSynchronizationContext(new ForwardingContext(detour: null));
        try
        {
            complete();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
        }
    }

    /// <summary>Runs the queue until it is empty.</summary>
    public void Drain()
    {
        _isDraining = true;
        while (!_isHalted && _queue.TryDequeue(out var next))
        {
            if (next is PoolDetour detour) detour.Finish().ForEach(Execute);
            else Execute((Task)next);
        }

        _isDraining = false;
    }

    /// <summary>Runs code that is free to use threads, such as a logger, in the context of the current attempt.</summary>
    public void RunOutside(Action code)
    {
        if (!IsOnOwnThread || _attemptContext is not { } attemptContext)
        {
            code();
            return;
        }

        ExecutionContext.Run(attemptContext, _ => RunUnscheduled(code), null);
    }

    protected override void QueueTask(Task task)
    {
        if (IsOnOwnThread) _queue.Enqueue(task);
        else if (ForwardingContext.Active?.Detour?.TryPost(this, task) != true) BlockAsEscaped();
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task> GetScheduledTasks() => _queue.OfType<Task>();

    private static void RunUnscheduled(Action code)
    {
        SynchronizationContext.SetSynchronizationContext(null);
        var task = new Task(code);
        var monitor = EscapeMonitor.Current;
        EscapeMonitor.Current = null;
        task.RunSynchronously(Default);
        EscapeMonitor.Current = monitor;
        task.GetAwaiter().GetResult();
    }

    private static void TrackFault(Task? task)
    {
        if (task is { IsFaulted: true }) EscapeMonitor.Current?.Exceptions.OnFaulted(task);
    }

    private void Execute(Task task)
    {
        if (_isHalted) return;
        // Each task gets a new context. With a shared one, awaits would continue inline, where `TaskScheduler.Current` is the thread pool.
        SynchronizationContext.SetSynchronizationContext(new WorkflowSynchronizationContext(this));
        TryExecuteTask(task);
        SynchronizationContext.SetSynchronizationContext(null);
        TrackFault(task);
    }

    private void OnContextEntered()
    {
        var isForwarding = ForwardingContext.Active is { } context && (context.Detour?.TryForwardTo(this) ?? IsOnOwnThread);
        if (!AllowsBackgroundCode && !isForwarding) CheckCaller();
    }

    private void BlockAsEscaped()
    {
        var reason = BlockReason.ForeignThread(LastSeen);
        Block(reason);
        if (_threadId == 0 && ReferenceEquals(BlockReason, reason)) onLateEscape();
    }

    private void RunAsOwner(Action code)
    {
        Owner.Value = this;
        Guard(code);
    }

    private void Guard(Action code)
    {
        try
        {
            code();
        }
        catch (Exception exception)
        {
            // An exception from the application must block only its run, and never affect the worker.
            Block(BlockReason.Thrown(exception, LastSeen));
        }
    }

    /// <summary>
    /// Posts the continuations of awaits back to the scheduler, and detects blocking waits and <c>async void</c> methods. Without a
    /// context, an exception in an <c>async void</c> method would end the process.
    /// </summary>
    private sealed class WorkflowSynchronizationContext : SynchronizationContext
    {
        private const int BriefWaitMs = 100;

        private readonly WorkflowScheduler _scheduler;

        public WorkflowSynchronizationContext(WorkflowScheduler scheduler)
        {
            _scheduler = scheduler;
            SetWaitNotificationRequired();
        }

        public override void Post(SendOrPostCallback d, object? state) => _scheduler.Post(() =>
        {
            d(state);
            // The continuation of an await is the task of its async method, or a delegate that is bound to that task.
            TrackFault((state is Action resume ? resume.Target : state) as Task);
        });

        public override void OperationStarted() => _scheduler.Block(BlockReason.AsyncVoid(_scheduler.LastSeen));

        // The runtime calls this for every blocking wait, including on the locks of libraries. A wait for a task is rejected, because it
        // would never end: only this thread completes steps.
        public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
        {
            // Remove the context temporarily, because capturing the stack may itself have to wait for a lock.
            SetSynchronizationContext(null);
            var isForTask = Array.Exists(new StackTrace().GetFrames(), IsWaitForTask);
            if (isForTask) _scheduler.Block(BlockReason.BlockingWait(_scheduler.LastSeen));
            SetSynchronizationContext(this);
            if (isForTask) throw new InvalidOperationException("A workflow method cannot block its thread. Use await.");

            // Brief lock contention must not release the thread pool work that is being held. A longer wait may be for that work, so it
            // does.
            if (millisecondsTimeout is >= 0 and <= BriefWaitMs) return base.Wait(waitHandles, waitAll, millisecondsTimeout);
            if (base.Wait(waitHandles, waitAll, BriefWaitMs) is not WaitHandle.WaitTimeout and var signalled) return signalled;
            EscapeMonitor.Current?.ReleaseWork();
            return base.Wait(waitHandles, waitAll, millisecondsTimeout < 0 ? Timeout.Infinite : millisecondsTimeout - BriefWaitMs);
        }

        // `WaitAsync` doesn't wait for its task, but it can wait for the lock of the timer queue.
        private static bool IsWaitForTask(StackFrame frame) => frame.GetMethod() is { Name: not nameof(Task.WaitAsync) } method
            && method.DeclaringType == typeof(Task) && method.Name.Contains(nameof(Task.Wait), StringComparison.Ordinal);
    }
}
