using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Serving;

/// <summary>
/// Runs a workflow method's code on a thread pool thread, and marks the run as blocked (a status that halts its code) if a decision, which
/// is one stretch of that code, takes longer than the timeout. A thread can't be aborted safely, so this class also limits how many stuck
/// threads one faulty method can hold.
/// </summary>
internal sealed class CodeWatchdog(TimeSpan timeout)
{
    public const int StuckPerMethodMax = 4;

    private const int ChecksPerTimeout = 10;

    private readonly ConcurrentDictionary<WorkflowInstance, BlockReason> _stuck = new();

    /// <summary>Runs the work, and returns when it has finished or has timed out.</summary>
    public async Task RunAsync(WorkflowInstance instance, Action work)
    {
        if (!_stuck.IsEmpty && FindBlockReason(instance) is { } reason) instance.Scheduler.Block(reason);
        if (instance.Scheduler.BlockReason is not null) return;
        var running = Start(instance.Scheduler, work);
        // A minimum number of checks must also have passed, so that a suspension of the process isn't blamed on the method.
        for (var checks = 0; checks < ChecksPerTimeout || instance.BusyTime < timeout || Debugger.IsAttached; checks++)
        {
            await running.WaitAsync(timeout / ChecksPerTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted)
            {
                await running.ConfigureAwait(false);
                return;
            }
        }

        instance.Scheduler.Block(BlockReason.TooSlow(timeout, instance.Scheduler.LastSeen));
        _ = TrackAsync(instance, running);
    }

    // The execution context doesn't flow, because the method outlives this attempt, and must neither see nor keep its ambient values. The
    // scheduler gets the attempt's context separately, for code that it runs outside the method, and drops it when the work returns.
    private static Task Start(WorkflowScheduler scheduler, Action work)
    {
        var attempt = ExecutionContext.Capture();
        using var unflowed = ExecutionContext.SuppressFlow();
        return Task.Run(() => scheduler.RunOnThisThread(work, attempt));
    }

    /// <summary>Returns a reason not to run the instance: its run already has a stuck thread, or its method has too many.</summary>
    private BlockReason? FindBlockReason(WorkflowInstance instance)
    {
        var sameMethod = _stuck.Where(stuck => stuck.Key.Method == instance.Method).ToList();
        // If no stuck instance belongs to the same run, `Find` returns a default pair, whose `Value` is null.
        return sameMethod.Find(stuck => stuck.Key.Key == instance.Key).Value
            ?? (sameMethod.Count >= StuckPerMethodMax ? BlockReason.OthersStuck(sameMethod.Count, sameMethod[0].Value) : null);
    }

    private async Task TrackAsync(WorkflowInstance instance, Task running)
    {
        _stuck[instance] = instance.Scheduler.BlockReason!;
        // The stuck thread still occupies the thread pool, so `ThreadReserve` must keep watching the pool for starvation.
        ThreadReserve.Enter();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ThreadReserve.Leave();
        _stuck.TryRemove(instance, out _);
    }
}
