using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Running;

/// <summary>
/// A background service that finds continuations that no longer have a link, which is the task that releases a continuation when its parent
/// has finished. A backup can contain a continuation without its link, or a finished link without its signal, and a continuation that is
/// retried through Swim's API starts waiting again. The service also removes the parameters that are left of expired jobs.
/// </summary>
internal sealed class ContinuationSweep(SwimStorage storage, StartupGate startup, ILoggerFactory loggers) : PeriodicService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    public override TimeSpan Period => TimeSpan.FromMinutes(15);

    protected override string? Problem => null;

    public override Task<TimeSpan?> RunAsync(CancellationToken cancel) => DedicatedThread.RunAsync(() => Sweep(cancel));

    private TimeSpan? Sweep(CancellationToken cancel)
    {
        try
        {
            // A test cluster can't be restored, and would run a sweep for each quarter of an hour that its clock advances.
            if (storage.Cluster.Client.Environment.Nodes is ISimulatedNodes) return null;
            startup.WaitUntilStarted(cancel);
            ContinuationHandler.SettleOverlooked(storage, cancel);
            storage.PendingParameters.RemoveOrphans(storage.Jobs, cancel);
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The application's filters can throw anything.
            if (!cancel.IsCancellationRequested) HangfireLog.SweepFailed(loggers.CreateLogger(HangfireLog.Category), error);
            return RetryDelay;
        }
    }
}
