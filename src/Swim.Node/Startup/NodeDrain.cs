using System.Diagnostics;
using Swim.Node.Serving;

namespace Swim.Node.Startup;

/// <summary>Lets the attempts of a node end before it stops. Workers in other processes are not awaited: they continue at other nodes.</summary>
internal sealed class NodeDrain(NodeParts node)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LookPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HandOverTime = TimeSpan.FromMilliseconds(300);

    /// <inheritdoc cref="Core.Execution.SchedulerCore.OnStopSignal"/>
    public void OnStopSignal() => _ = node.State.LookAtSchedulerAsync(static scheduler =>
    {
        scheduler.OnStopSignal();
        return scheduler;
    });

    /// <summary>Takes no new tasks, and says so. However the process ends from now on, that counts as a stop and not as a crash.</summary>
    public void Begin() => node.State.SetDraining(true, node.Membership.AnnounceDraining);

    /// <summary>Begins, and gives built-in tools that much time.</summary>
    public async Task RunAsync(TimeSpan time, CancellationToken cancel)
    {
        var begun = Stopwatch.GetTimestamp();
        Begin();
        while (Stopwatch.GetElapsedTime(begun) < time && !cancel.IsCancellationRequested && await MayBeBusyAsync().ConfigureAwait(false))
            await Task.Delay(LookPeriod, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Waits a moment for the last results to reach the other owners, which would else run those tasks again.</summary>
    public async Task HandOverAsync(CancellationToken cancel)
    {
        if (node.State.PlansAmong != 1) await Task.Delay(HandOverTime, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A loop that stands still never answers.
    private async Task<bool> MayBeBusyAsync()
    {
        var look = node.State.LookAsync();
        var first = await Task.WhenAny(look, Task.Delay(LookPatience)).ConfigureAwait(false);
        return first != look || (await look.ConfigureAwait(false)).SlotsBusy > 0;
    }
}
