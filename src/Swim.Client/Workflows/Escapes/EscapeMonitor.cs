using Microsoft.Extensions.Logging;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Escapes;

/// <summary>
/// Detects escapes in one instance of a workflow method. An escape is code that leaves the method's deterministic scheduler, so that a
/// replay could take another path. This class watches thread pool work, system timers and unobserved exceptions, and either blocks the run
/// or logs a warning.
/// </summary>
/// <remarks>A blocked run keeps its state, and waits for corrected code. See docs/internals/workflow-methods.md.</remarks>
internal sealed class EscapeMonitor(WorkflowInstance run, ILogger log)
{
    private static readonly TimeSpan InputHoldTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplayHoldTimeout = TimeSpan.FromSeconds(10);

    private PoolWorkTracker? _work;
    private SystemTimerTracker? _timers;
    private UnobservedExceptionTracker? _exceptions;
    private SourceLine? _unreportedTimer;
    private bool _hasReportedTimer;
    private bool _isHolding;

    static EscapeMonitor() => AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => OnFirstChance(thrown?.Exception);

    /// <summary>Gets or sets the monitor of the workflow code that this thread is running, or null.</summary>
    [field: ThreadStatic]
    public static EscapeMonitor? Current { get; set; }

    public bool HasQueuedWork { get; private set; }

    public UnobservedExceptionTracker Exceptions => _exceptions ??= new(log, run.Key.WorkflowId);

    public void OnWorkQueued(long id)
    {
        _work ??= new(_isHolding ? ReplayHoldTimeout : InputHoldTimeout);
        // Work that only looks like a detour runs early too, so other code gets none. Nor does a replay that must hold all work.
        if (_isHolding || !run.UsesRuntimeAsync || !RuntimeAsync.MayBeQueuingForwarding()) _work.Add(id);
        else if (_work.AddDetour(id, run.Scheduler) is { } detour) run.Scheduler.KeepPlaceFor(detour);
    }

    public void ReleaseWork()
    {
        if (!_isHolding) _work?.Release();
    }

    public void OnTimerArmed(long id, TimeSpan delay)
    {
        // Libraries suppress the flow for background timers that do not belong to their caller.
        if (!ExecutionContext.IsFlowSuppressed()) (_timers ??= new()).Add(id, delay, run.Now, run.Scheduler.LastSeen);
    }

    /// <summary>Blocks the run if a system timer of a stored decision should have woken it before the next input.</summary>
    public void CheckTimers(DateTimeOffset previousDecision)
    {
        if (_timers?.FindOverdue(run.Now) is { } location) run.Scheduler.Block(BlockReason.SystemTimer(location));
        // A timer without listeners only gets a warning, because nothing shows whether the code still polls it.
        else _unreportedTimer ??= _timers?.FindDueBetween(previousDecision, run.Now);
    }

    /// <summary>
    /// Checks the timers that the code has just armed, and waits for the work that it has queued. If that work calls back into the
    /// workflow, the run is blocked by the time this method returns.
    /// </summary>
    public void CheckForEscapes()
    {
        if (_timers?.Resolve() is var (armed, fired) && !run.Steps.Draft.IsReplay)
        {
            // A cancelled run must be able to finish.
            if ((fired ?? (run.Steps.Cancelled.IsCancellationRequested ? null : armed)) is { } location)
                run.Scheduler.Block(BlockReason.NewSystemTimer(location));
        }

        if (!_isHolding) WaitForWork();
    }

    /// <summary>
    /// Runs a replay, and holds all thread pool work that it queues until the replay is over. Work that lost a race according to the
    /// journal then has no effect. Work that the method still waits for calls back, and blocks the run.
    /// </summary>
    public void HoldWorkDuring(Action replay)
    {
        _isHolding = true;
        try
        {
            replay();
        }
        finally
        {
            _isHolding = false;
            run.Scheduler.AllowsBackgroundCode = true;
            // Work that is still running may yet call back.
            if (!WaitForWork()) run.Scheduler.Block(BlockReason.ForeignThread(run.Scheduler.LastSeen));
            run.Scheduler.AllowsBackgroundCode = false;
        }

        if (run.Scheduler.BlockReason is null) Log(() => EscapeLog.StoredEscape(log, run.Key.WorkflowId));
    }

    /// <summary>
    /// Logs an escape that happens between decisions. The instance may have finished or left the cache, so only the log can reveal it.
    /// </summary>
    public void OnLateEscape() => ThreadPool.UnsafeQueueUserWorkItem(
        _ => Log(() => EscapeLog.LateEscape(log, run.Key.WorkflowId, run.Scheduler.LastSeen)), null);

    /// <summary>Logs the warnings of the current decision.</summary>
    public void Report()
    {
        if (_exceptions is { } exceptions)
            Log(() => exceptions.Report(run.Steps.Draft.IsReplay, isLast: run.Steps.Draft.End is not null || run.Steps.OpenCount == 0));
        if (_hasReportedTimer || _unreportedTimer is not { } location) return;
        _hasReportedTimer = true;
        Log(() => EscapeLog.SystemTimer(log, run.Key.WorkflowId, location));
    }

    public void Log(Action write)
    {
        try
        {
            run.Scheduler.RunOutside(write);
        }
        catch (Exception)
        {
            // A broken or disposed logger must neither block the run nor end the process.
        }
    }

    // Returns false if some of the work is still running.
    private bool WaitForWork()
    {
        if (_work is not { } work) return true;
        _work = null;
        HasQueuedWork = true;
        if (!work.Wait(() => run.Scheduler.BlockReason is not null)) run.Scheduler.Block(BlockReason.BusyPool(run.Scheduler.LastSeen));
        var isRunning = work.IsRunning;
        work.Close();
        return !isRunning;
    }

    // When the heap is full, the runtime raises the event without arguments, and even a thread's first read of Current can fail.
    // An exception that escapes from here aborts the process.
    private static void OnFirstChance(Exception? exception)
    {
        if (exception is null or OutOfMemoryException) return;
        try
        {
            Current?.OnThrown(exception);
        }
        catch (OutOfMemoryException)
        {
            // Only a warning about an unobserved fault is lost.
        }
    }

    private void OnThrown(Exception exception)
    {
        run.Steps.OnThrown(exception);
        Exceptions.OnThrown(exception, run.Steps.Draft.IsReplay);
    }
}
