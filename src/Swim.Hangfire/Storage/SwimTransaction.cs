using Hangfire.States;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Recurring;
using Swim.Hangfire.Running;

namespace Swim.Hangfire.Storage;

/// <summary>Collects what Hangfire writes for a state change or a recurring job, and applies it wherever that job is stored.</summary>
internal sealed class SwimTransaction(SwimStorage storage, SwimConnection connection) : UnsupportedTransaction
{
    private readonly Dictionary<string, IState> _states = [];
    private readonly Dictionary<string, string> _queues = [];

    // The fields that have changed in each recurring job, or null if it was removed.
    private readonly Dictionary<string, Dictionary<string, string>?> _recurring = [];
    private readonly Dictionary<string, double> _nextExecutions = [];

    public override void SetJobState(string jobId, IState state)
    {
        AddJobState(jobId, state);
        _states[jobId] = state;
    }

    public override void AddJobState(string jobId, IState state)
    {
        if (connection.FindLocal(jobId) is not { } job) return;
        if (state is FailedState failed) job.Failure = failed.Exception;
        if (state is AwaitingState awaiting && connection.HasAddedContinuation) job.Awaited = awaiting;
    }

    public override void AddToQueue(string queue, string jobId) => _queues[jobId] = queue;

    public override void AddToSet(string key, string value, double score)
    {
        base.AddToSet(key, value, score);
        if (key == SwimConnection.RecurringSet) _nextExecutions[value] = score;
    }

    public override void SetRangeInHash(string key, IEnumerable<KeyValuePair<string, string>> keyValuePairs)
    {
        var id = SwimConnection.RecurringIdOf(key);
        var fields = _recurring[id] = _recurring.GetValueOrDefault(id) ?? [];
        foreach (var (name, value) in keyValuePairs) fields[name] = value;
    }

    public override void RemoveHash(string key) => _recurring[SwimConnection.RecurringIdOf(key)] = null;

    public override void Commit()
    {
        if (_queues.Keys.Except(_states.Keys).Any())
            throw new UnsupportedException("adding a job to a queue without changing its state", "Use Requeue.");
        if (_recurring.Count > 0) storage.Outbox.RequireNoTransaction("changing or triggering a recurring job");
        foreach (var (id, state) in _states) ChangeState(id, state);
        foreach (var (id, fields) in _recurring) ChangeRecurringJob(id, fields);
    }

    private void ChangeState(string id, IState state)
    {
        var queue = _queues.GetValueOrDefault(id);
        switch (connection.FindLocal(id))
        {
            case { Created: not null } created:
                Store(created, state, queue);
                break;
            case { } running:
                running.State = StoredJob.Describe(state);
                break;
            case null when connection.TakeLastJob(id) is { } stored:
                InCluster(stored);
                break;
            default:
                _ = connection.Read(id, InCluster, old => OldStorage.Apply(storage.Old.Storage!, old, id, state))
                    ?? throw new InvalidOperationException($"Job {id} doesn't exist. It may have just been deleted.");
                break;
        }

        IState InCluster(StoredJob job)
        {
            if (state is DeletedState && job.Run is null && storage.Outbox.IsInTransaction) PostponeRow(job.Payload);
            storage.Changes.Apply(job, state, queue, outcome => ContinuationHandler.SettleAll(storage, id, outcome));
            return state;
        }
    }

    // Outbox rows arrive in any order, so the job must not be due before its cancellation arrives. Dropping its row instead would leave
    // its continuations without a parent.
    private void PostponeRow(JobPayload payload)
    {
        var job = storage.Allowed.Load(payload.Call);
        storage.Outbox.Remove(payload.Id);
        NewJobs.Store(storage, payload with { Parent = null, DueAt = DateTime.MaxValue }, job);
    }

    private void Store(LocalJob job, IState state, string? queue)
    {
        // Hangfire deletes a continuation at once if its parent ended in the wrong state. It is stored all the same, so that it can have
        // continuations of its own, and its link deletes it.
        var isUnmet = state is DeletedState { Reason: ContinuationHandler.ConditionNotMet } && job.Awaited is not null;
        if (isUnmet) state = job.Awaited!;
        if (state is DeletedState or SucceededState)
        {
            job.State = StoredJob.Describe(state);
            return;
        }

        // Hangfire passes the result itself if the parent has already finished.
        if (job.Awaited is { } awaited && state is not AwaitingState && ParentOutcome.NeedsResult(job.Created!))
            ParentOutcome.RequireResult(awaited.ParentId, connection.GetStateData(awaited.ParentId));

        var payload = job.Payload with { Parameters = job.Parameters };
        storage.Allowed.Check(job.Created!, payload.Call, payload.Parameters.Values);
        var isReplicated = NewJobs.Store(storage, NewJobs.InState(storage, payload, job.Created!, state, queue), job.Created!);
        connection.HasUnreplicatedJob |= !isReplicated;
        connection.Forget(payload.Id);
    }

    // Until the import has moved a recurring job, the old storage has the version that counts.
    private void ChangeRecurringJob(string id, Dictionary<string, string>? fields)
    {
        var isOld = connection.OldRecurringJob(id) is not null;
        if (fields is null)
        {
            // An interrupted import can leave the job in both places.
            storage.Recurring.Remove(id);
            if (isOld) OldStorage.RemoveRecurringJob(connection.Old!, id);
        }
        else if (isOld)
        {
            OldStorage.UpdateRecurringJob(connection.Old!, id, fields, _nextExecutions.TryGetValue(id, out var next) ? next : null);
        }
        else if (fields.GetValueOrDefault(RecurringHash.LastJobId) is { } triggered && _states.ContainsKey(triggered))
        {
            storage.Recurring.RecordTrigger(id, triggered);
        }
        else if (RecurringHash.ChangesDefinition(fields))
        {
            var hash = connection.TakeLastRecurringJob(id) is { } current ? RecurringHash.Of(current) : [];
            foreach (var (name, value) in fields) hash[name] = value;
            storage.Recurring.Save(RecurringHash.Read(id, hash));
        }
    }
}
