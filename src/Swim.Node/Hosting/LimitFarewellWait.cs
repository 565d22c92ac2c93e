namespace Swim.Node.Hosting;

/// <summary>Gives a node that is about to stop or leave the time to hand over the counts of its concurrency and rate limits.</summary>
internal static class LimitFarewellWait
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Waits until the other members have the counts, but no longer than two seconds. Jobs with this node's limits pause from now on
    /// until the members know that it is gone, so announce that immediately afterward.
    /// </summary>
    public static async Task HandOverLimitsAsync(this StateLoop state)
    {
        using var timeout = new CancellationTokenSource(WaitMax);
        try
        {
            while (await state.InspectRingAsync(static (_, replica) => new { IsDone = replica.HandOverLimits() })
                .WaitAsync(timeout.Token).ConfigureAwait(false) is { IsDone: false })
                await Task.Delay(PollPeriod, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The next owners wait for a lease, as after a crash.
        }
    }
}
