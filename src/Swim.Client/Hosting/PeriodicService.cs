using System.Threading.Channels;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Client.Hosting;

/// <summary>
/// Provides the base class for recurring background work, such as relaying the outbox or saving declared schedules. The work runs in
/// rounds, and reports problems as a degraded health check. <c>RunAsync</c> runs one round without any timer, so that a test cluster can
/// drive it with a virtual clock.
/// </summary>
internal abstract class PeriodicService : IHealthCheck
{
    /// <summary>Occurs when there is work to do now, so that the next round should start early.</summary>
    public event Action? Woken;

    /// <summary>Gets the longest time between two rounds.</summary>
    public abstract TimeSpan Period { get; }

    /// <summary>
    /// Gets whether work can arrive from outside without a call to <c>Wake</c>. A test cluster then runs a round before it considers itself
    /// idle.
    /// </summary>
    public virtual bool Polls => false;

    /// <summary>Gets the problem to report in the health check, or null if the service is healthy.</summary>
    protected abstract string? Problem { get; }

    public void Wake() => Woken?.Invoke();

    /// <summary>Runs one round. Returns the delay after which unfinished work should be retried, or null if there is none.</summary>
    public abstract Task<TimeSpan?> RunAsync(CancellationToken cancel);

    /// <summary>Runs rounds in real time until the application stops.</summary>
    public virtual Task RepeatAsync(CancellationToken stopping) => RepeatAsync(RunAsync, stopping);

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Problem is { } problem ? HealthCheckResult.Degraded(problem) : HealthCheckResult.Healthy());

    protected async Task RepeatAsync(Func<CancellationToken, Task<TimeSpan?>> round, CancellationToken stopping)
    {
        var wakes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        Woken += () => wakes.Writer.TryWrite(true);
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                var retryDelay = await round(stopping).ConfigureAwait(false);
                using var pause = CancellationTokenSource.CreateLinkedTokenSource(stopping);
                pause.CancelAfter(retryDelay < Period ? retryDelay.Value : Period);
                await ((Task)wakes.Reader.ReadAsync(pause.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception exception) when (OutOfMemory.Caused(exception))
            {
                OutOfMemory.Pause();
            }
        }
    }
}
