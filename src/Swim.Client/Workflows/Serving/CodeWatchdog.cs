using System.Collections.Concurrent;
using System.Diagnostics;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows.Serving;

/// <summary>
/// Runs workflow code on another thread, and gives it up when a decision takes too long. A thread cannot be ended safely, so this also
/// bounds how many threads one faulty method can keep.
/// </summary>
internal sealed class CodeWatchdog(TimeSpan patience)
{
    public const int StuckPerMethodMax = 4;

    private const int LooksPerPatience = 10;

    private readonly ConcurrentDictionary<WorkflowInstance, Blockage> _stuck = new();

    /// <summary>Returns when the work is done, or the instance is blocked.</summary>
    public async Task RunAsync(WorkflowInstance instance, Action work)
    {
        if (!_stuck.IsEmpty && WhyNot(instance) is { } why) instance.Scheduler.Block(why);
        if (instance.Scheduler.Blockage is not null) return;
        var running = Start(instance.Scheduler, work);
        // Looks are counted too, so that a process which was suspended blames no method.
        for (var looks = 0; looks < LooksPerPatience || instance.BusyTime < patience || Debugger.IsAttached; looks++)
        {
            await running.WaitAsync(patience / LooksPerPatience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted)
            {
                await running.ConfigureAwait(false);
                return;
            }
        }

        instance.Scheduler.Block(Blockage.TooSlow(patience, instance.Scheduler.LastSeen));
        _ = TrackAsync(instance, running);
    }

    // The method outlasts this attempt, and must neither see nor keep its ambient values.
    private static Task Start(WorkflowScheduler scheduler, Action work)
    {
        var attempt = ExecutionContext.Capture();
        using var unflowed = ExecutionContext.SuppressFlow();
        return Task.Run(() => scheduler.Occupy(work, attempt));
    }

    private Blockage? WhyNot(WorkflowInstance instance)
    {
        var same = _stuck.Where(one => one.Key.Method == instance.Method).ToList();
        return same.Find(one => one.Key.Key == instance.Key).Value
            ?? (same.Count >= StuckPerMethodMax ? Blockage.OthersStuck(same.Count, same[0].Value) : null);
    }

    private async Task TrackAsync(WorkflowInstance instance, Task running)
    {
        _stuck[instance] = instance.Scheduler.Blockage!;
        ThreadReserve.Enter();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ThreadReserve.Leave();
        _stuck.TryRemove(instance, out _);
    }
}
