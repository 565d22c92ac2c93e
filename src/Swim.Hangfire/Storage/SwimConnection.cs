using Hangfire.Common;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Recurring;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Serves Hangfire's reads and locks. A job is looked for in this process, then in the cluster and the outbox, and last in the old storage.
/// </summary>
internal sealed class SwimConnection(SwimStorage storage) : ForwardingConnection(storage)
{
    public const string RecurringSet = "recurring-jobs", RetrySet = "retries", RecurringPrefix = "recurring-job:";

    /// <summary>The parameter in which Hangfire lists a job's continuations. The adapter uses link tasks instead.</summary>
    public const string ContinuationsParameter = "Continuations";

    private const string JobLockPrefix = "job:", JobLockSuffix = ":state-lock", RecurringLockPrefix = $"lock:{RecurringPrefix}";

    private readonly Dictionary<string, LocalJob> _local = [];

    // The locks of recurring jobs that this connection has taken, once for each time.
    private readonly List<RecurringLock> _recurringLocks = [];

    // The jobs whose states are being changed, with the parameters that filters have set during the change.
    private readonly Dictionary<string, Dictionary<string, string?>> _changing = [];

    // Hangfire decides on a change from what it has just read, so the commit must start from the same data.
    private StoredJob? _lastJob;
    private (string Id, RecurringEntry? Entry)? _lastRecurringJob;

    /// <summary>Gets or sets the ID of the next job that is created. By default, the ID is random.</summary>
    public string? NextId { get; set; }

    /// <summary>
    /// Gets or sets the function that takes any lock other than Hangfire's own. It returns null if there is nothing to release.
    /// </summary>
    public Func<string, TimeSpan, IDisposable?>? Lock { get; set; }

    /// <summary>Gets the recurring job that the caller is importing. It counts as moved, although the old storage still has it.</summary>
    public string? ImportedRecurringJob { get; init; }

    /// <summary>Gets or sets whether a job that this connection has stored is on only one disk so far.</summary>
    public bool HasUnreplicatedJob { get; set; }

    /// <summary>Gets whether Hangfire's continuation filter has accepted a continuation.</summary>
    public bool HasAddedContinuation { get; private set; }

    /// <summary>Gets the connection to the old storage, or null unless jobs are being imported.</summary>
    public IStorageConnection? Old => Storage.Old.IsImporting ? Inner : null;

    // During a state change, the caller is a filter.
    private bool IsChangingState => _local.Count + _changing.Count > 0;

    public void Add(LocalJob job) => _local[job.Payload.Id] = job;

    public void Forget(string id) => _local.Remove(id);

    public LocalJob? FindLocal(string id) => _local.GetValueOrDefault(id);

    public override IWriteOnlyTransaction CreateWriteTransaction()
    {
        foreach (var held in _recurringLocks) held.HasMissed = false;
        return new SwimTransaction(Storage, this);
    }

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
            var mayBeOld = FindLocal(id) is null && Storage.Old.MayHave(id) && Storage.Jobs.Find(id) is null;
            var held = mayBeOld ? Old!.AcquireDistributedLock(resource, timeout) : null;
            var isOutermost = FindLocal(id) is null && _changing.TryAdd(id, []);
            return new Release(() =>
            {
                if (isOutermost) EndChange(id);
                held?.Dispose();
            });
        }

        if (resource.StartsWith(RecurringLockPrefix, StringComparison.Ordinal))
            return LockRecurringJob(resource[RecurringLockPrefix.Length..], timeout);
        return Lock is null ? ForwardLock(resource, timeout) : Lock(resource, timeout) ?? new Release(null);
    }

    public override JobData? GetJobData(string jobId)
    {
        if (FindLocal(jobId) is not { } local) return Read(jobId, InCluster, old => old.GetJobData(jobId));
        var data = Storage.Allowed.DataOf(local.Payload, local.Parameters, local.State?.Name, local.Loaded);
        local.Loaded = data.Job;
        return data;

        JobData InCluster(StoredJob job)
        {
            _lastJob = job;
            return Storage.Allowed.DataOf(job.Payload, job.Parameters, job.StateName);
        }
    }

    public override StateData? GetStateData(string jobId) =>
        FindLocal(jobId) is { } local ? local.State : Read(jobId, static job => job.State, old => OldStorage.ReadState(old, jobId));

    public override string? GetJobParameter(string id, string name) => OwnJob(id) is { } own
        ? own.Get(name)
        : Read(id, job => ParameterOf(job, name), old => old.GetJobParameter(id, name));

    public override void SetJobParameter(string id, string name, string? value)
    {
        if (name == ContinuationsParameter)
        {
            HasAddedContinuation = true;
            return;
        }

        // A parameter that isn't allowed would keep the job from loading after its method has run.
        Storage.Allowed.CheckValues([value]);
        if (OwnJob(id) is { } own) own.Set(name, value);
        else Read(id, job => SetFromOutside(job, name, value), old => SetInOld(old, id, name, value));
    }

    public override Dictionary<string, string>? GetAllEntriesFromHash(string key)
    {
        if (OwnKeys.RecurringIdOf(key) is not { } id) return base.GetAllEntriesFromHash(key);
        if (OldRecurringJob(id) is { } old) return old;
        var (found, fields) = _recurringLocks.Find(held => held.Id == id) is { } locked ? ReadLocked(locked) : ReadRecurringJob(id);
        _lastRecurringJob = (id, found);
        var hash = fields.Concat(found is null ? [] : RecurringHash.Of(found)).ToDictionary();
        return hash.Count == 0 ? null : hash;
    }

    public override string? GetValueFromHash(string key, string name)
    {
        if (OwnKeys.RecurringIdOf(key) is not { } id) return base.GetValueFromHash(key, name);
        if (OldRecurringJob(id) is { } old) return old.GetValueOrDefault(name);
        ShareRecurringLocks();
        if (RecurringHash.IsExtra(name)) return Storage.Recurring.FieldOf(id, name);
        var found = name == RecurringHash.Error ? Storage.Recurring.FindWithError(id) : Storage.Recurring.Find(id);
        return found is null ? null : RecurringHash.Of(found).GetValueOrDefault(name);
    }

    public override long GetHashCount(string key) =>
        OwnKeys.RecurringIdOf(key) is null ? base.GetHashCount(key) : GetAllEntriesFromHash(key)?.Count ?? 0;

    public override HashSet<string> GetAllItemsFromSet(string key) => key switch
    {
        RecurringSet => [.. Old?.GetAllItemsFromSet(key) ?? [], .. Storage.Recurring.ListIds()],
        RetrySet => [.. new SwimMonitor(Storage).RetryingIds()],
        _ => base.GetAllItemsFromSet(key),
    };

    public override long GetSetCount(string key) => key == RetrySet ? new SwimMonitor(Storage).CountRetrying()
        : OwnKeys.IsSet(key) ? GetAllItemsFromSet(key).Count
        : base.GetSetCount(key);

    public override bool GetSetContains(string key, string value) =>
        OwnKeys.IsSet(key) ? GetAllItemsFromSet(key).Contains(value) : base.GetSetContains(key, value);

    public override List<string> GetRangeFromSet(string key, int startingFrom, int endingAt) => OwnKeys.IsSet(key)
        ? [.. GetAllItemsFromSet(key).Order(StringComparer.Ordinal).Where((_, at) => at >= startingFrom && at <= endingAt)]
        : base.GetRangeFromSet(key, startingFrom, endingAt);

    public override void Dispose()
    {
        // Hangfire's client tries several times to store a job, so only now is it certain that the job won't be stored.
        foreach (var job in _local.Values.Where(job => job is { IsBeingStored: true, State: null } && HasWritten).ToList())
        {
            Forget(job.Payload.Id);
            ReleaseData(job);
        }

        base.Dispose();
    }

    /// <summary>Takes the lock that Hangfire's scheduler holds while it creates the job of an occurrence.</summary>
    public IDisposable LockOccurrence(string id, TimeSpan timeout)
    {
        var release = LockRecurringJob(id, timeout);
        foreach (var held in _recurringLocks) held.HasReadHash = true;
        return release;
    }

    /// <summary>Throws if this connection may have lost the lock of a recurring job to another instance.</summary>
    public void RequireLocks()
    {
        foreach (var held in _recurringLocks) (held.Shared as ClusterLock)?.RequireHeld();
    }

    /// <summary>Adds one of the adapter's parameters to those that filters have set during a change.</summary>
    public void AddParameter(string id, string name, string value)
    {
        if (_changing.TryGetValue(id, out var changes)) changes[name] = value;
    }

    /// <summary>Throws if filters have set parameters that a job can't receive, because it is already in its queue.</summary>
    public void CheckParameters(StoredJob job)
    {
        if (PendingParameters.ArePossible(job) || _changing.GetValueOrDefault(job.Payload.Id) is not { } changes) return;
        if (PendingParameters.SetByFilters(changes.Keys).FirstOrDefault() is not { } name) return;
        throw new UnsupportedException(
            $"setting the parameter '{name}' while a job that is still in its first queue is requeued",
            "Set it when you create the job, or while it runs.");
    }

    /// <summary>Stores the parameters that filters have set during a change that lets the job run again.</summary>
    public void SaveParameters(StoredJob job)
    {
        if (_changing.GetValueOrDefault(job.Payload.Id) is not { Count: > 0 } changes || !PendingParameters.ArePossible(job)) return;
        Storage.PendingParameters.Add(job, changes);
        changes.Clear();
    }

    /// <summary>Stores the parameters that filters have set during a deletion, if the job can still be read and requeued.</summary>
    public void SaveParametersOfDeleted(StoredJob job)
    {
        if (_changing.GetValueOrDefault(job.Payload.Id) is not { } changes) return;
        if (!PendingParameters.IsErasedByDeletion(job) && PendingParameters.SetByFilters(changes.Keys).Any())
            Storage.PendingParameters.Add(job, changes);
        changes.Clear();
    }

    /// <summary>Returns the job as Hangfire has just read it, or null if it has read another since. The snapshot is used once.</summary>
    public StoredJob? TakeLastJob(string id) => _lastJob?.Payload.Id == id ? Interlocked.Exchange(ref _lastJob, null) : null;

    /// <summary>Returns a recurring job as Hangfire has just read it, or else as it is now.</summary>
    public RecurringEntry? TakeLastRecurringJob(string id)
    {
        (var last, _lastRecurringJob) = (_lastRecurringJob, null);
        return last?.Id == id ? last.Value.Entry : Storage.Recurring.Find(id);
    }

    /// <summary>Returns the fields of a recurring job that hasn't been imported yet or has moved back, or else null.</summary>
    public Dictionary<string, string>? OldRecurringJob(string id) =>
        Storage.Old.MayHaveRecurringJobs && id != ImportedRecurringJob ? OldStorage.RecurringJobIn(Inner, id) : null;

    /// <summary>Changes a recurring job in the old storage, and returns false if it isn't there.</summary>
    public bool TryChangeOldRecurringJob(string id, Action<IStorageConnection> change)
    {
        if (OldRecurringJob(id) is null) return false;
        // The import may be moving the recurring job.
        using var _ = LockRecurringJob(id, OldStorage.RecurringLockTimeout);
        if (OldRecurringJob(id) is null) return false;
        change(Inner);
        return true;
    }

    /// <summary>Reads from wherever a job is stored. Returns null if the job doesn't exist.</summary>
    public T? Read<T>(string id, Func<StoredJob, T?> inCluster, Func<IStorageConnection, T?> inOld)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(id);
        if (Storage.Jobs.Find(id) is { } job) return inCluster(job);
        if (!Storage.Old.MayHave(id) || OldStorage.StateIn(Old!, id) is not { } state) return null;
        if (!OldStorage.IsMoved(state)) return inOld(Old!);
        // The import may have moved the job between those two reads.
        return Storage.Jobs.Find(id) is { } moved ? inCluster(moved) : null;
    }

    protected override void ShareRecurringLocks()
    {
        foreach (var held in _recurringLocks) Share(held);
    }

    private static string SetInOld(IStorageConnection old, string id, string name, string? value)
    {
        old.SetJobParameter(id, name, value);
        return name;
    }

    private LocalJob? OwnJob(string id) => FindLocal(id)
        ?? (Storage.RunningJob.Value is { OnChanged: not null } running && running.Payload.Id == id ? running : null);

    private (RecurringEntry? Entry, Dictionary<string, string> Fields) ReadRecurringJob(string id)
    {
        var found = Storage.Recurring.FindWithError(id);
        return (found, Storage.Recurring.FieldsOf(id, found));
    }

    private (RecurringEntry? Entry, Dictionary<string, string> Fields) ReadLocked(RecurringLock held)
    {
        if (held.HasReadHash)
        {
            Share(held);
            return ReadRecurringJob(held.Id);
        }

        held.HasReadHash = true;
        var (found, fields) = Storage.Recurring.ReadForChange(held.Id);
        held.HasMissed = found is null && !IsChangingState;
        return fields.Count > 0 && Share(held) ? ReadRecurringJob(held.Id) : (found, fields);
    }

    private Release LockRecurringJob(string id, TimeSpan timeout)
    {
        // The import already holds the lock in the application's storage.
        if (IsTrial || id == ImportedRecurringJob) return new Release(null);
        var held = Storage.RecurringLocks.Enter(id, this, timeout);
        _recurringLocks.Add(held);
        var release = new Release(() =>
        {
            _recurringLocks.Remove(held);
            Storage.RecurringLocks.Exit(held);
            // TriggerJob reads just as AddOrUpdate does. Only now is it clear that the caller has taken the job's absence for an answer.
            if (held is { Depth: 0, HasMissed: true }) Storage.Recurring.ConfirmMissing(id);
        });
        try
        {
            if (held.Shared is null && OldRecurringJob(id) is not null) held.Shared = Storage.Old.LockRecurringJob(id, timeout);
            else if (IsChangingState) Share(held);
            return release;
        }
        catch
        {
            release.Dispose();
            throw;
        }
    }

    // Extends a lock to other instances, and returns whether it has just done so. This is put off until the application reads data under
    // the lock, so that ordinary recurring jobs don't depend on the application's storage.
    private bool Share(RecurringLock held)
    {
        if (held.Shared is not null) return false;
        if (Storage.Old.Storage is not null)
        {
            held.Shared = Storage.Old.LockRecurringJob(held.Id, held.Timeout);
            Storage.StartMaintenance();
        }
        else if (new SwimMonitor(Storage).CountServingProcesses() > 1)
        {
            var client = Storage.Cluster.Client;
            held.Shared = ClusterLock.Take(client, client.Environment.Time, held.Id, held.Timeout);
        }

        return held.Shared is not null;
    }

    private void ReleaseData(LocalJob job)
    {
        var (payload, keys) = (job.Payload with { Parameters = job.Parameters }, WrittenKeys);
        try
        {
            Storage.Filters.ShowEnd(payload, job.Created!, job.StateOfData, new DeletedState { Reason = "The job couldn't be stored." });
            StorageLog.EndShown(Storage.Log, payload.Id, keys);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The caller must get the error that kept the job from being stored.
            StorageLog.DataNotReleased(Storage.Log, payload.Id, keys, error);
        }
    }

    private string? ParameterOf(StoredJob job, string name)
    {
        if (_changing.GetValueOrDefault(job.Payload.Id) is { } changes && changes.TryGetValue(name, out var value)) return value;
        var pending = PendingParameters.ArePossible(job) ? Storage.PendingParameters.Find(job.Payload.Id) : null;
        return pending is not null && pending.TryGetValue(name, out value) ? value : job.Parameters.GetValueOrDefault(name);
    }

    private string SetFromOutside(StoredJob job, string name, string? value)
    {
        // A continuation reads its parent's outcome itself, so those parameters can be ignored.
        if (name.StartsWith("Antecedent", StringComparison.Ordinal) || ParameterOf(job, name) == value) return name;
        var changes = _changing.GetValueOrDefault(job.Payload.Id) ?? throw new UnsupportedException(
            $"setting the parameter '{name}' of a stored job from outside that job",
            "Set it when you create the job, while it runs, or in a state filter.");
        changes[name] = value;
        return name;
    }

    private void EndChange(string id)
    {
        _changing.Remove(id, out var unsaved);
        Storage.Ignored.OnParameters(unsaved!.Keys);
    }
}
