using Hangfire;
using Hangfire.Client;
using Hangfire.Common;
using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;
using Microsoft.Extensions.DependencyInjection;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;

namespace Swim.Hangfire.Storage;

/// <summary>Provides Hangfire's own components, configured as its server would configure them, and asks filters about a new job.</summary>
internal sealed class JobPipeline(IServiceProvider services)
{
    /// <summary>The parameter in which <c>[AutomaticRetry]</c> counts a job's retries.</summary>
    public const string RetryCountParameter = "RetryCount";

    /// <summary>The parameter that a job has from when its filters elect Processing, as it waits for its lock, until it starts.</summary>
    public const string ElectedParameter = "SwimElected";

    public IBackgroundJobFactory Factory => field ??= services.GetService<IBackgroundJobFactory>() ?? new BackgroundJobFactory(Filters);

    public IBackgroundJobStateChanger StateChanger =>
        field ??= services.GetService<IBackgroundJobStateChanger>() ?? new BackgroundJobStateChanger(Filters);

    /// <summary>Gets whether the application has replaced the state changer, and so sees each state as a filter would.</summary>
    public bool HasCustomStateChanger => StateChanger.GetType() != typeof(BackgroundJobStateChanger);

    /// <summary>Gets a state changer that runs no election filters.</summary>
    public IBackgroundJobStateChanger Applier => field ??= new BackgroundJobStateChanger(new ApplyFilterProvider(Filters));

    // Without a task scheduler, the performer abandons an asynchronous method when its token is cancelled.
    public IBackgroundJobPerformer Performer => field ??= services.GetService<IBackgroundJobPerformer>()
        ?? new BackgroundJobPerformer(Filters, services.GetService<JobActivator>() ?? JobActivator.Current, TaskScheduler.Default);

    private IJobFilterProvider Filters => field ??= services.GetService<IJobFilterProvider>() ?? JobFilterProviders.Providers;

    /// <summary>Returns the queue that Hangfire uses for an enqueued state.</summary>
    public static string QueueOf(Job job, string stateQueue) =>
        stateQueue == EnqueuedState.DefaultQueue ? job.Queue ?? stateQueue : stateQueue;

    /// <summary>Returns the state changer for a change, so that no election runs twice.</summary>
    public IBackgroundJobStateChanger ChangerFor(LocalJob job, IState state) =>
        state is ProcessingState && job.Get(ElectedParameter) is not null ? Applier : StateChanger;

    /// <summary>Returns the name of the lock that the job's <c>[DisableConcurrentExecution]</c> takes, or null.</summary>
    public string? ResourceOf(SwimStorage storage, BackgroundJob job) => LockOf(storage, job)?.Resource;

    /// <summary>Returns the name and the timeout of the lock that the job's <c>[DisableConcurrentExecution]</c> takes, or null.</summary>
    public (string Resource, TimeSpan Timeout)? LockOf(SwimStorage storage, BackgroundJob job)
    {
        // Only the attribute knows the name, so it is run with a connection that records the lock instead of taking it.
        var resources = new Dictionary<string, TimeSpan>();
        foreach (var filter in FiltersOf<DisableConcurrentExecutionAttribute>(job.Job))
        {
            using var connection = new SwimConnection(storage) { Lock = Record };
            filter.OnPerforming(new PerformingContext(new PerformContext(storage, connection, job, new JobCancellationToken(false))));
        }

        if (resources.Count == 0) return null;
        return resources.Count == 1 ? (resources.Keys.Single(), resources.Values.Single()) : throw new UnsupportedException(
            $"several [DisableConcurrentExecution] locks on {JobRequests.NameOf(job.Job)}", "Use one resource name for all of them.");

        IDisposable? Record(string resource, TimeSpan timeout)
        {
            resources.TryAdd(resource, timeout);
            return null;
        }
    }

    /// <summary>Returns whether <c>[AutomaticRetry]</c> retries the job after lock timeouts, but has no retry left.</summary>
    public bool WouldEndRetries(Job job, Dictionary<string, string?> parameters)
    {
        var retries = SerializationHelper.Deserialize<int?>(parameters.GetValueOrDefault(RetryCountParameter)) ?? 0;
        var policies = FiltersOf<AutomaticRetryAttribute>(job).Where(static policy =>
            policy.Attempts > 0 && (policy.OnlyOn is null or [] || Covers(policy.OnlyOn)) && !Covers(ExceptOn(policy))).ToList();
        return policies.Count > 0 && policies.TrueForAll(policy => retries >= policy.Attempts);

        // The oldest supported version of Hangfire doesn't have this property.
        static Type[] ExceptOn(AutomaticRetryAttribute policy) =>
            policy.GetType().GetProperty("ExceptOn")?.GetValue(policy) as Type[] ?? [];

        static bool Covers(Type[] types) => Array.Exists(types, typeof(DistributedLockTimeoutException).IsAssignableTo);
    }

    /// <summary>Returns a performer that runs the application's filters with another activator.</summary>
    public IBackgroundJobPerformer PerformerWith(JobActivator activator) =>
        new BackgroundJobPerformer(Filters, activator, TaskScheduler.Default);

    /// <summary>
    /// Returns the queue that a waiting job will enter. Hangfire elects it when the wait ends, but Swim stores it with the job, so the
    /// election is tried now and its other effects are discarded.
    /// </summary>
    public string ElectQueue(SwimStorage storage, JobPayload payload, Job job, string oldState, string queue)
    {
        using var connection = new SwimConnection(storage);
        connection.Add(new LocalJob(payload) { Created = job });
        var candidate = new BackgroundJob(payload.Id, job, payload.CreatedAt, payload.Parameters);
        using var transaction = connection.CreateWriteTransaction();
        var elected = Elect(new ApplyStateContext(storage, connection, transaction, candidate, new EnqueuedState(queue), oldState));
        return QueueOf(job, (elected as EnqueuedState)?.Queue ?? queue);
    }

    /// <summary>Returns the state that a job's filters elect, without applying it.</summary>
    public IState Elect(ApplyStateContext change)
    {
        var election = new ElectStateContext(change);
        foreach (var filter in FiltersOf<IElectStateFilter>(change.BackgroundJob.Job)) filter.OnStateElection(election);
        return election.CandidateState;
    }

    /// <summary>Returns whether a job has an election filter that isn't built into Hangfire.</summary>
    public bool HasCustomElection(Job job) => FiltersOf<IElectStateFilter>(job).Any(KnownFilters.HasCustomElection);

    private IEnumerable<T> FiltersOf<T>(Job job) => Filters.GetFilters(job).Select(static filter => filter.Instance).OfType<T>();
}
