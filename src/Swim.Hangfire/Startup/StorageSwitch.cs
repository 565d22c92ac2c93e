using Hangfire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Startup;

/// <summary>Makes Swim the current storage once the application has configured Hangfire, and keeps the storage that it replaces.</summary>
internal sealed class StorageSwitch(
    SwimStorage storage, MigrationPlan plan, StartupChecks checks, StartupGate gate, IServiceProvider services, ILoggerFactory loggers,
    IHostApplicationLifetime? lifetime = null) : IHostedLifecycleService
{
    private static readonly TimeSpan CallbacksTimeout = TimeSpan.FromSeconds(30), StorageCheckTimeout = TimeSpan.FromSeconds(5);

    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);

    public static void AddTo(IServiceCollection services, HangfireJobsOptions options)
    {
        // AddHangfire runs the application's callback, which sets the current storage, when this service is first resolved.
        var configure = services.LastOrDefault(static service => service.ServiceType == typeof(IGlobalConfiguration));
        var registered = services.LastOrDefault(static service => service.ServiceType == typeof(JobStorage) && !service.IsKeyedService);
        services.RemoveAll<IGlobalConfiguration>().RemoveAll<JobStorage>();
        services.AddSingleton(provider =>
        {
            var configuration = configure?.ImplementationFactory?.Invoke(provider) as IGlobalConfiguration;
            provider.GetRequiredService<StorageSwitch>().Install(OwnStorageOf(registered, provider));
            return configuration ?? GlobalConfiguration.Configuration;
        });
        services.AddSingleton(static provider =>
        {
            provider.GetRequiredService<StartupChecks>().CheckOrder();
            provider.GetRequiredService<IGlobalConfiguration>();
            return provider.GetRequiredService<StorageSwitch>().InCharge;
        });
        services.AddSingleton(new StartupChecks(services, options)).AddSingleton<StartupGate>().AddSingleton<FilterReport>();
        services.AddSingleton<StorageSwitch>();
        services.AddHostedService(static provider => provider.GetRequiredService<StorageSwitch>());
    }

    private JobStorage InCharge => plan.LeavesHangfireInCharge ? storage.Old.Storage ?? throw NoOldStorage() : storage;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        services.GetRequiredService<IGlobalConfiguration>();
        Install(null);
        checks.CheckOrder();
        if (!plan.LeavesHangfireInCharge)
        {
            checks.CheckNoServer();
            // A Startup class can still configure a storage.
            if (checks.FindProblems(services, hasStorage: true).FirstOrDefault() is { } problem) throw problem;
        }

        // Callbacks run in reverse order, so this one follows those that hosted services register when they start.
        lifetime?.ApplicationStarted.Register(OnStarted);
        return Task.CompletedTask;
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (BuildTime.IsGeneratingOpenApi) return;
        try
        {
            await Task.Run(() => storage.Cluster.Client, cancellationToken).ConfigureAwait(false);
        }
        catch (SwimException outage) when (outage.Retryable)
        {
            // A worker or client may start before its cluster. Each later call checks the cluster's TLS mode first.
        }
    }

    // A Startup class configures the application only while the web server starts.
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        Install(null);
        if (plan.Direction != MigrationDirection.None && storage.Old.Storage is null) throw NoOldStorage();
        if (plan.Direction != MigrationDirection.Return) CheckApplication();
        if (plan.Direction == MigrationDirection.None) await RequireNoAbandonedJobsAsync(cancellationToken).ConfigureAwait(false);
        storage.Recurring.CheckRemovals();
        // One of the application's callbacks may never return, or may be waiting for a job.
        if (lifetime is null) OnStarted();
        else lifetime.ApplicationStarted.Register(OpenAfterTimeout);
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Hangfire's own registration only returns the current storage.
    private static JobStorage? OwnStorageOf(ServiceDescriptor? registered, IServiceProvider provider) => registered switch
    {
        { ImplementationInstance: JobStorage instance } => instance,
        { ImplementationFactory: { } create } when !StartupChecks.IsFromHangfire(create.Method.Module.Assembly) =>
            (JobStorage)create(provider),
        _ => null,
    };

    private static JobStorage? CurrentStorage()
    {
        try
        {
            return JobStorage.Current;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private static InvalidOperationException NoOldStorage() => new(
        "ImportFromHangfire and ReturnToHangfire need Hangfire's storage. Keep the call that configures it, such as UsePostgreSqlStorage.");

    private void Install(JobStorage? registered)
    {
        storage.Old.Storage ??= registered ?? (CurrentStorage() is { } current and not SwimStorage ? current : null);
        if (!plan.LeavesHangfireInCharge) JobStorage.Current = storage;
    }

    private void CheckApplication()
    {
        foreach (var problem in checks.FindProblems(services, storage.Old.Storage is not null))
        {
            if (!plan.Import.DryRun) throw problem;
            HangfireLog.WouldNotStart(_log, problem.Message);
        }
    }

    // Jobs don't otherwise depend on the storage, so the application starts even if the storage doesn't answer.
    private async Task RequireNoAbandonedJobsAsync(CancellationToken cancel)
    {
        if (storage.Old.Storage is not { } old || BuildTime.IsGeneratingOpenApi) return;
        // A test cluster may have inherited the storage of an earlier test, because Hangfire keeps it in a static property.
        if (services.GetRequiredService<SwimClient>().Environment.Nodes is ISimulatedNodes) return;
        string? job = null;
        try
        {
            job = await DedicatedThread.RunAsync(() => AbandonedJobs.FindOne(old)).WaitAsync(StorageCheckTimeout, cancel)
                .ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !cancel.IsCancellationRequested)
        {
            HangfireLog.StorageUnchecked(_log, old.GetType().Name, error);
        }

        if (job is null) return;
        throw new InvalidOperationException(
            $"Hangfire's storage ({old.GetType().Name}) has unfinished jobs, such as {job}, and Swim wouldn't run them. "
            + "Call ImportFromHangfire after AddHangfireJobs, or delete those jobs.");
    }

    private void OpenAfterTimeout() =>
        Task.Delay(CallbacksTimeout, lifetime!.ApplicationStopping)
            .ContinueWith(_ => Open(), default, TaskContinuationOptions.NotOnCanceled, TaskScheduler.Default);

    private void OnStarted()
    {
        storage.Recurring.OnStarted();
        Open();
    }

    private void Open()
    {
        gate.Open();
        services.GetRequiredService<MigrationService>().Wake();
    }
}
