using Hangfire.States;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Running;

namespace Swim.Hangfire.Storage;

/// <summary>Collects what Hangfire writes for a state change or a recurring job, and applies it wherever that job is stored.</summary>
internal sealed class SwimTransaction(SwimStorage storage, SwimConnection connection) : ForwardingTransaction(storage, connection)
{
    private readonly Dictionary<string, IState> _states = [];
    private readonly Dictionary<string, string> _queues = [];
    private readonly Dictionary<string, RecurringWrites> _recurring = [];

    // A job whose expiry or history was written. That has an effect only as a part of a state change.
    private string? _annotatedJob;

    // Filters also write through transactions of their own, and before a new job has an ID.
    private bool HasData => HasForwardedWrites || Connection.HasWritten;

    public override void SetJobState(string jobId, IState state)
    {
        AddJobState(jobId, state);
        _states[jobId] = state;
    }

    public override void AddJobState(string jobId, IState state)
    {
        Annotate(jobId);
        if (Connection.FindLocal(jobId) is not { } job) return;
        if (state is FailedState failed) job.Failure = failed.Exception;
        if (state is AwaitingState awaiting && Connection.HasAddedContinuation) job.Awaited = awaiting;
    }

    public override void ExpireJob(string jobId, TimeSpan expireIn)
    {
        Annotate(jobId);
        if (expireIn != Storage.JobExpirationTimeout) Storage.Ignored.OnExpiration();
    }

    public override void PersistJob(string jobId) => Annotate(jobId);

    public override void AddToQueue(string queue, string jobId) => _queues[jobId] = queue;

    public override void AddToSet(string key, string value, double score)
    {
        base.AddToSet(key, value, score);
        if (key == SwimConnection.RecurringSet) WritesTo(value).NextExecution = score;
    }

    public override void SetRangeInHash(string key, IEnumerable<KeyValuePair<string, string>> keyValuePairs)
    {
        if (OwnKeys.RecurringIdOf(key) is not { } id) base.SetRangeInHash(key, keyValuePairs);
        else foreach (var (name, value) in keyValuePairs) WritesTo(id).Set(name, value);
    }

    public override void RemoveHash(string key)
    {
        if (OwnKeys.RecurringIdOf(key) is { } id) WritesTo(id).Remove();
        else base.RemoveHash(key);
    }

    // The cluster and the application's storage can't commit together. So every change is checked first, and the filters' data is written
    // before a job can start and read it. Only a deletion comes before that data, which often releases what the job has held.
    public override void Commit()
    {
        Connection.RequireLocks();
        if (_queues.Keys.Except(_states.Keys).Any())
            throw new UnsupportedException("adding a job to a queue without changing its state", "Use Requeue.");
        if (_recurring.Count > 0) Storage.Outbox.RequireNoTransaction("changing or triggering a recurring job");
        RejectDerivedWrites();
        // Hangfire repeats the first state change of a job that the cluster has failed to store.
        var isRepeated = _states.Count > 0
            && _states.All(change => Connection.FindLocal(change.Key)?.StateOfData?.Name == change.Value.Name);
        var changes = _states.Select(change => Prepare(change.Key, change.Value)).ToList();
        foreach (var change in changes.Where(static change => change.IsFirst)) change.Apply();

        // Fields come first, because writing them again changes nothing if Hangfire repeats the transaction.
        var unfinishedJob = _states.FirstOrDefault(static change => !Ends(change.Value)).Key;
        foreach (var writes in _recurring.Values) writes.Apply(unfinishedJob);
        if (!isRepeated) CommitForwardedWrites();
        foreach (var (id, state) in _states)
        {
            if (Connection.FindLocal(id) is { Created: not null } job) job.StateOfData = StoredJob.Describe(state);
        }

        foreach (var change in changes.Where(static change => !change.IsFirst)) change.Apply();
        foreach (var writes in _recurring.Values) writes.RecordExecution(_states.Keys);
        ReleaseLocks();
    }

    /// <summary>Commits what filters have written for the end of a job, without changing the job.</summary>
    public void CommitEnd(string id)
    {
        AddOwnWrite(DataHolder.Removing(id));
        CommitData(unfinishedJob: null);
    }

    /// <summary>Commits what filters have written without a state change. <paramref name="unfinishedJob"/> is their job, or null.</summary>
    public void CommitData(string? unfinishedJob)
    {
        Connection.RequireLocks();
        CommitForwardedWrites();
        foreach (var writes in _recurring.Values) writes.Apply(unfinishedJob);
        ReleaseLocks();
    }

    private static bool Ends(IState state) => state.IsFinal || state is FailedState;

    private RecurringWrites WritesTo(string id) =>
        _recurring.GetValueOrDefault(id) ?? (_recurring[id] = new RecurringWrites(Storage, Connection, id));

    private void Annotate(string jobId)
    {
        if (_annotatedJob is null || _states.ContainsKey(_annotatedJob)) _annotatedJob = jobId;
    }

    private void RejectDerivedWrites()
    {
        if (_annotatedJob is not null && !_states.ContainsKey(_annotatedJob))
        {
            throw new UnsupportedException(
                "ExpireJob, PersistJob and AddJobState outside a state change",
                "Remove the call. To change how long finished jobs are kept, set Retention or FailedRetention on the nodes.");
        }

        if (OwnKey is not null && _states.Count + _recurring.Count == 0)
            throw new UnsupportedException($"direct writes to '{OwnKey}'", "Swim derives it from its jobs. Change the job instead.");
        foreach (var writes in _recurring.Values) writes.Check();
    }

    private (bool IsFirst, Action Apply) Prepare(string id, IState state)
    {
        var queue = _queues.GetValueOrDefault(id);
        if (Connection.FindLocal(id) is { } local)
        {
            local.IsBeingStored = local.Created is not null;
            var isMarked = local.Get(DataHolder.Parameter) is not null;
            // An attempt is marked when its data is committed.
            if (local.IsBeingStored && HasData) local.Set(DataHolder.Parameter, DataHolder.Marked);
            if (isMarked || HasData) RecordHolder(local.Payload with { Parameters = local.Parameters }, state);
            return (false, local.Created is null ? () => ChangeRunning(local, state, queue) : PrepareNew(local, state, queue));
        }

        var apply = Connection.TakeLastJob(id) is { } stored ? InCluster(stored) : Connection.Read<Action>(id, InCluster, InOld);
        return (state is DeletedState, apply ?? throw Missing());

        Action InCluster(StoredJob job)
        {
            Storage.Changes.Check(job, state, queue);
            if (state is not DeletedState) Connection.CheckParameters(job);
            var isMarked = job.Parameters.ContainsKey(DataHolder.Parameter);
            if (isMarked || HasData) RecordHolder(job.Payload with { Parameters = job.Parameters }, state);
            if (!isMarked && HasData) Connection.AddParameter(id, DataHolder.Parameter, DataHolder.Marked);
            if (state is EnqueuedState && WouldBeEnqueuedAgain(job))
                Connection.AddParameter(id, PendingParameters.RequeueParameter, $"\"{Guid.NewGuid():N}\"");
            return () => ChangeStored(job, state);
        }

        Action InOld(global::Hangfire.Storage.IStorageConnection old) =>
            () => _ = OldStorage.Apply(Storage.Old.Storage!, old, id, state) ?? throw Missing();

        InvalidOperationException Missing() => new($"Job {id} doesn't exist. It may have just been deleted.");
    }

    private void RecordHolder(JobPayload job, IState state)
    {
        // The application may have removed its storage since the job was marked.
        if (Storage.Old.Storage is null) return;
        AddOwnWrite(Ends(state)
            ? DataHolder.Removing(job.Id)
            : inner => DataHolder.Saving(job, StoredJob.Describe(state), Connection.WrittenKeys)(inner));
    }

    // An attempt takes a waiting job through Enqueued, unless it is told that the filters have seen that. A continuation with a delay
    // of its own still has to wait.
    private bool WouldBeEnqueuedAgain(StoredJob job) => (job.IsBeforeQueue || PendingParameters.IsWaiting(job.StateName))
        && !(job.IsBeforeQueue && job.Payload is { Parent: not null, DueAt: not null })
        && Storage.Filters.HasCustom(new LocalJob(job.Payload));

    private void ChangeRunning(LocalJob job, IState state, string? queue)
    {
        var previous = job.State?.Name;
        job.State = StoredJob.Describe(state);
        if (queue is not null && queue != job.Payload.Queue && queue != EnqueuedState.DefaultQueue)
            Storage.Ignored.OnQueue(queue, job.Payload.Queue);

        var isAttemptOver = Ends(state) || previous == ProcessingState.StateName;
        if (isAttemptOver) CleanUp(job.Payload, mayHaveFields: Ends(state) && Storage.Filters.HasCustom(job), job.HasPendingParameters);
    }

    private void ChangeStored(StoredJob job, IState state)
    {
        var (id, isInTransaction) = (job.Payload.Id, Storage.Outbox.IsInTransaction);
        if (state is not DeletedState) Connection.SaveParameters(job);
        else if (!isInTransaction) Connection.SaveParametersOfDeleted(job);
        else if (job.Run is null) PostponeRow(job.Payload);
        Storage.Changes.Apply(job, state, outcome => ContinuationHandler.SettleAll(Storage, id, outcome));
        if (state is DeletedState && !isInTransaction) CleanUp(job.Payload, mayHaveFields: true, PendingParameters.IsErasedByDeletion(job));
    }

    // The state has already changed, so an outage must not make Hangfire repeat the change.
    private void CleanUp(JobPayload job, bool mayHaveFields, bool removesParameters)
    {
        try
        {
            if (mayHaveFields && OccurrenceHandler.RecurringIdOf(job.Parameters.GetValueOrDefault) is { } recurring)
                Storage.Recurring.Fields.Settle(recurring, job.Id);
            if (removesParameters && Storage.PendingParameters.Find(job.Id) is not null) Storage.PendingParameters.Remove(job.Id);
        }
        catch (SwimException outage)
        {
            StorageLog.CleanupFailed(Storage.Log, job.Id, outage);
        }
    }

    // Outbox rows arrive in any order, so the job must not be due before its cancellation arrives. Dropping its row instead would leave
    // its continuations without a parent.
    private void PostponeRow(JobPayload payload)
    {
        var job = Storage.Allowed.Load(payload.Call);
        Storage.Outbox.Remove(payload.Id);
        NewJobs.Store(Storage, payload with { Parent = null, DueAt = DateTime.MaxValue }, job);
    }

    private Action PrepareNew(LocalJob job, IState state, string? queue)
    {
        // Hangfire deletes a continuation at once if its parent ended in the wrong state. It is stored all the same, so that it can have
        // continuations of its own, and its link deletes it.
        var isUnmet = state is DeletedState { Reason: ContinuationHandler.ConditionNotMet } && job.Awaited is not null;
        if (isUnmet) state = job.Awaited!;
        if (state is DeletedState or SucceededState) return () => job.State = StoredJob.Describe(state);

        // Hangfire passes the result itself if the parent has already finished.
        if (job.Awaited is { } awaited && state is not AwaitingState && ParentOutcome.NeedsResult(job.Created!))
            ParentOutcome.RequireResult(awaited.ParentId, Connection.GetStateData(awaited.ParentId));

        var payload = job.Payload with { Parameters = job.Parameters };
        Storage.Allowed.Check(job.Created!, payload.Call, payload.Parameters.Values);
        payload = NewJobs.InState(Storage, payload, job.Created!, state, queue);
        Tools.CheckQueue(payload.Queue);
        return () =>
        {
            Connection.HasUnreplicatedJob |= !NewJobs.Store(Storage, payload, job.Created!);
            Connection.Forget(payload.Id);
        };
    }
}
