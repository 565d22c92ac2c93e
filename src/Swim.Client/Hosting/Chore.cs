using System.Threading.Channels;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Swim.Client.Chores;

/// <summary>
/// Work that a program does again and again beside its own, such as relaying an outbox. A round has no timer, so that a test can
/// run it on a virtual clock.
/// </summary>
internal abstract class Chore : IHealthCheck
{
    /// <summary>There is something to do now.</summary>
    public event Action? Woken;

    /// <summary>The longest time between two rounds.</summary>
    public abstract TimeSpan Period { get; }

    /// <summary>True if its work comes from outside, where nothing may wake it. A test then runs it before the cluster rests.</summary>
    public virtual bool Polls => false;

    /// <summary>What an operator should look at; null for nothing.</summary>
    protected abstract string? Problem { get; }

    public void Wake() => Woken?.Invoke();

    /// <summary>Does what is due. Gives the time after which what is left should be tried again; null if nothing is.</summary>
    public abstract Task<TimeSpan?> RunAsync(CancellationToken cancel);

    /// <summary>Runs rounds in real time until the program stops.</summary>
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
                var again = await round(stopping).ConfigureAwait(false);
                using var pause = CancellationTokenSource.CreateLinkedTokenSource(stopping);
                pause.CancelAfter(again < Period ? again.Value : Period);
                await ((Task)wakes.Reader.ReadAsync(pause.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception fault) when (OutOfMemory.Caused(fault))
            {
                OutOfMemory.Pause();
            }
        }
    }
}
