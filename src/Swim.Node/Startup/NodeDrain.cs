using System.Diagnostics;
using Swim.Node.Serving;

namespace Swim.Node.Startup;

/// <summary>
/// Drains a node before it stops: the node accepts no new tasks, and its running attempts get time to finish. It doesn't wait for workers
/// in other processes, because they continue through other nodes.
/// </summary>
internal sealed class NodeDrain(NodeParts node)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HandOverTime = TimeSpan.FromMilliseconds(300);

    /// <inheritdoc cref="Core.Scheduling.SchedulerCore.OnStopSignal"/>
    public void OnStopSignal() => _ = node.State.InspectSchedulerAsync(static scheduler =>
    {
        scheduler.OnStopSignal();
        return scheduler;
    });

    /// <summary>
    /// Stops accepting new tasks, and announces that. From now on, any exit of the process counts as a graceful shutdown instead of a
    /// crash.
    /// </summary>
    public void Begin() => node.State.SetDraining(true, node.Membership.AnnounceDraining);

    /// <summary>Starts draining, and waits up to <paramref name="time"/> for the built-in tools to finish.</summary>
    public async Task RunAsync(TimeSpan time, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        Begin();
        while (Stopwatch.GetElapsedTime(startedAt) < time && !cancel.IsCancellationRequested
            && await MayBeBusyAsync().ConfigureAwait(false))
            await Task.Delay(PollPeriod, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Waits briefly for the last results to reach the other owners, which would otherwise run those tasks again.</summary>
    public async Task HandOverAsync(CancellationToken cancel)
    {
        if (node.State.PlansAmong != 1) await Task.Delay(HandOverTime, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A stalled state loop never responds, so the wait has a timeout.
    private async Task<bool> MayBeBusyAsync()
    {
        var snapshot = node.State.GetSnapshotAsync();
        var first = await Task.WhenAny(snapshot, Task.Delay(SnapshotTimeout)).ConfigureAwait(false);
        return first != snapshot || await snapshot.ConfigureAwait(false) is { SlotsBusy: > 0 };
    }
}
