using Hangfire.Common;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Serves Hangfire's reads and locks. A job is looked for in this process, then in the cluster and the outbox, and last in the old storage.
/// </summary>
internal sealed class SwimConnection(SwimStorage storage) : UnsupportedConnection
{
    public const string RecurringSet = "recurring-jobs", RetrySet = "retries", RecurringPrefix = "recurring-job:";

    /// <summary>The parameter in which Hangfire lists a job's continuations. The adapter uses link tasks instead.</summary>
    public const string ContinuationsParameter = "Continuations";

    private const string JobLockPrefix = "job:", JobLockSuffix = ":state-lock", RecurringLockPrefix = $"lock:{RecurringPrefix}";

    private readonly Dictionary<string, LocalJob> _local = [];
    private IStorageConnection? _old;

    // Hangfire decides on a change from what it has just read, so the commit must start from the same data.
    private StoredJob? _lastJob;
    private (string Id, RecurringEntry? Entry)? _lastRecurringJob;

    /// <summary>Gets or sets the ID of the next job that is created. By default, the ID is random.</summary>
    public string? NextId { get; set; }

    /// <summary>
    /// Gets or sets the function that takes any lock other than Hangfire's own. It returns null if there is nothing to release.
    /// </summary>
    public Func<string, TimeSpan, IDisposable?>? Lock { get; set; }

    /// <summary>Gets or sets whether a job that this connection has stored is on only one disk so far.</summary>
    public bool HasUnreplicatedJob { get; set; }

    /// <summary>Gets whether Hangfire's continuation filter has accepted a continuation.</summary>
    public bool HasAddedContinuation { get; private set; }

    /// <summary>Gets the connection to the old storage, or null unless jobs are being imported.</summary>
    public IStorageConnection? Old => storage.Old.IsImporting ? _old ??= storage.Old.Storage!.GetConnection() : null;

    public void Add(LocalJob job) => _local[job.Payload.Id] = job;

    public void Forget(string id) => _local.Remove(id);

    public LocalJob? FindLocal(string id) => _local.GetValueOrDefault(id);

    public override IWriteOnlyTransaction CreateWriteTransaction() => new SwimTransaction(storage, this);

    // Like any job without a state, it is dropped unless a transaction gives it one.
    public override string CreateExpiredJob(Job job, IDictionary<string, string?> parameters, DateTime createdAt, TimeSpan expireIn)
    {
        var payload = new JobPayload(NextId ?? JobIds.New(), MethodCall.Of(job), createdAt, new(parameters));
        NextId = null;
        Add(new LocalJob(payload) { Created = job });
        return payload.Id;
    }

    public override IDisposable AcquireDistributedLock(string resource, TimeSpan timeout)
    {
        // The cluster has no locks. Those of the old storage keep the import from moving a job while it is being changed.
        if (resource.StartsWith(JobLockPrefix, StringComparison.Ordinal) && resource.EndsWith(JobLockSuffix, StringComparison.Ordinal))
        {
            var id = resource[JobLockPrefix.Length..^JobLockSuffix.Length];
            var mayBeOld = FindLocal(id) is null && storage.Old.MayHave(id) && storage.Jobs.Find(id) is null;
            return mayBeOld ? Old!.AcquireDistributedLock(resource, timeout) : NoLock.Instance;
        }

        if (resource.StartsWith(RecurringLockPrefix, StringComparison.Ordinal))
        {
            var isOld = OldRecurringJob(resource[RecurringLockPrefix.Length..]) is not null;
            return isOld ? Old!.AcquireDistributedLock(resource, timeout) : NoLock.Instance;
        }

        return Lock is null ? throw UnsupportedLock(resource) : Lock(resource, timeout) ?? NoLock.Instance;
    }

    public override JobData? GetJobData(string jobId)
    {
        if (FindLocal(jobId) is not { } local) return Read(jobId, InCluster, old => old.GetJobData(jobId));
        var data = storage.Allowed.DataOf(local.Payload, local.Parameters, local.State?.Name, local.Loaded);
        local.Loaded = data.Job;
        return data;

        JobData InCluster(StoredJob job)
        {
            _lastJob = job;
            return storage.Allowed.DataOf(job.Payload, job.Parameters, job.StateName);
        }
    }

    public override StateData? GetStateData(string jobId) =>
        FindLocal(jobId) is { } local ? local.State : Read(jobId, static job => job.State, old => OldStorage.ReadState(old, jobId));

    public override string? GetJobParameter(string id, string name) => OwnJob(id) is { } own
        ? own.Get(name)
        : Read(id, job => job.Parameters.GetValueOrDefault(name), old => old.GetJobParameter(id, name));

    public override void SetJobParameter(string id, string name, string? value)
    {
        if (name == ContinuationsParameter)
        {
            HasAddedContinuation = true;
            return;
        }

        // A parameter that isn't allowed would keep the job from loading after its method has run.
        storage.Allowed.CheckValues([value]);
        if (OwnJob(id) is { } own) own.Set(name, value);
        else Read(id, job => RequireUnchanged(job, name, value), old => SetInOld(old, id, name, value));
    }

    public override Dictionary<string, string>? GetAllEntriesFromHash(string key)
    {
        var id = RecurringIdOf(key);
        if (OldRecurringJob(id) is { } old) return old;
        var found = storage.Recurring.Find(id);
        _lastRecurringJob = (id, found);
        return found is null ? null : RecurringHash.Of(found);
    }

    public override string? GetValueFromHash(string key, string name) => GetAllEntriesFromHash(key)?.GetValueOrDefault(name);

    public override HashSet<string> GetAllItemsFromSet(string key) => key switch
    {
        RecurringSet => [.. Old?.GetAllItemsFromSet(key) ?? [], .. storage.Recurring.ListIds()],
        RetrySet => [.. new SwimMonitor(storage).RetryingIds()],
        _ => throw UnsupportedException.ForData("set", key),
    };

    public override long GetSetCount(string key) => GetAllItemsFromSet(key).Count;

    public override List<string> GetRangeFromSet(string key, int startingFrom, int endingAt) =>
        [.. GetAllItemsFromSet(key).Order(StringComparer.Ordinal).Where((_, at) => at >= startingFrom && at <= endingAt)];

    public override void Dispose()
    {
        _old?.Dispose();
        _old = null;
        base.Dispose();
    }

    public static string RecurringIdOf(string key) => key.StartsWith(RecurringPrefix, StringComparison.Ordinal)
        ? key[RecurringPrefix.Length..]
        : throw UnsupportedException.ForData("hash table", key);

    public static UnsupportedException UnsupportedLock(string resource) => new(
        $"distributed locks, and a filter or your code has asked for '{resource}'",
        "Use [DisableConcurrentExecution] on the job, or a lock in your own database.");

    /// <summary>Returns the job as Hangfire has just read it, or null if it has read another since. The snapshot is used once.</summary>
    public StoredJob? TakeLastJob(string id) => _lastJob?.Payload.Id == id ? Interlocked.Exchange(ref _lastJob, null) : null;

    /// <summary>Returns a recurring job as Hangfire has just read it, or else as it is now.</summary>
    public RecurringEntry? TakeLastRecurringJob(string id)
    {
        (var last, _lastRecurringJob) = (_lastRecurringJob, null);
        return last?.Id == id ? last.Value.Entry : storage.Recurring.Find(id);
    }

    /// <summary>Returns the fields of a recurring job that hasn't been imported yet, or null.</summary>
    public Dictionary<string, string>? OldRecurringJob(string id) => Old is { } old ? OldStorage.RecurringJobIn(old, id) : null;

    /// <summary>Reads from wherever a job is stored. Returns null if the job doesn't exist.</summary>
    public T? Read<T>(string id, Func<StoredJob, T?> inCluster, Func<IStorageConnection, T?> inOld)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(id);
        if (storage.Jobs.Find(id) is { } job) return inCluster(job);
        if (!storage.Old.MayHave(id) || OldStorage.StateIn(Old!, id) is not { } state) return null;
        if (!OldStorage.IsMoved(state)) return inOld(Old!);
        // The import may have moved the job between those two reads.
        return storage.Jobs.Find(id) is { } moved ? inCluster(moved) : null;
    }

    // A continuation reads its parent's outcome itself, so those parameters can be ignored.
    private static string RequireUnchanged(StoredJob job, string name, string? value) =>
        name.StartsWith("Antecedent", StringComparison.Ordinal) || job.Parameters.GetValueOrDefault(name) == value
            ? name
            : throw new UnsupportedException(
                $"setting the parameter '{name}' of a stored job from outside that job",
                "Set it when you create the job, or while it runs.");

    private static string SetInOld(IStorageConnection old, string id, string name, string? value)
    {
        old.SetJobParameter(id, name, value);
        return name;
    }

    private LocalJob? OwnJob(string id) => FindLocal(id)
        ?? (storage.RunningJob.Value is { OnChanged: not null } running && running.Payload.Id == id ? running : null);

    private sealed class NoLock : IDisposable
    {
        public static NoLock Instance { get; } = new();

        public void Dispose()
        {
        }
    }
}
