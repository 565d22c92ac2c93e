using Hangfire;
using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;
using Job = Hangfire.Common.Job;

namespace Swim.Hangfire.Running;

/// <summary>
/// Takes a job through its filters as if a Hangfire worker had picked it up, and perhaps timed out waiting for its lock. The job's
/// method never runs here.
/// </summary>
internal static class TimedOutAttempt
{
    // Each record makes reading the job slower, and each adopted retry uses one of the job's 1,000 attempts.
    private const int RecordsMax = 10, AttemptsMax = 100;

    // The values of JobPipeline.ElectedParameter. An election's record hides whether the job was waiting for a retry.
    private const string ElectedFirst = "\"first\"", ElectedRetry = "\"retry\"";

    /// <summary>Returns a queued job's call and its lock's timeout, or null if the job must be left alone until it has the lock.</summary>
    public static (Job Call, TimeSpan Timeout)? Load(SwimStorage storage, StoredJob job, string resource)
    {
        if (job.Run!.Key != JobIds.KeyOf(job.Payload.Id) || job.Timeout?.Number >= RecordsMax || job.Task!.Attempt >= AttemptsMax)
            return null;
        // The holder's process may not have the waiting job's class.
        if (storage.Allowed.DataOf(job.Payload, job.Parameters, job.StateName).Job is not { } call) return null;
        var found = storage.Pipeline.LockOf(storage, new BackgroundJob(job.Payload.Id, call, job.Payload.CreatedAt));
        return found?.Resource == resource ? (call, found.Value.Timeout) : null;
    }

    /// <summary>
    /// Runs the election of Processing, which on Hangfire precedes the wait for the lock. Returns the state that replaces Processing, or
    /// Enqueued with <see cref="JobPipeline.ElectedParameter"/>. Returns null if there is nothing to store.
    /// </summary>
    public static JobProgress? Elect(SwimStorage storage, StoredJob job, string server) => WithJob(storage, job, (local, connection) =>
    {
        if (local.Get(JobPipeline.ElectedParameter) is not null || local.State!.Name == DeletedState.StateName) return null;
        var elected = IsRetry(job, local) ? ElectedRetry : ElectedFirst;
        var state = JobAttempt.Start(local, server, job.Run!.WorkflowId, next => next is ProcessingState
            ? ElectProcessing(storage, connection, local, next, server)
            : Change(storage, connection, local, next, server));
        if (state is ProcessingState)
        {
            // An interrupted attempt has left the job in Processing.
            if (local.State.Name != EnqueuedState.StateName) local.State = StoredJob.Describe(new EnqueuedState(job.Payload.Queue));
            local.Set(JobPipeline.ElectedParameter, elected);
        }

        var isKept = state is ProcessingState or ScheduledState or EnqueuedState or FailedState or DeletedState or SucceededState;
        return isKept ? ProgressOf(job, local) : null;
    });

    /// <summary>Returns the state that the filters have elected, or null if the job must keep waiting instead.</summary>
    public static JobProgress? Run(SwimStorage storage, StoredJob job, string resource, string server) =>
        WithJob(storage, job, (local, connection) =>
        {
            // A retry filter other than Hangfire's shows only afterwards that this was the job's last attempt.
            var mayBeLastRetry = IsRetry(job, local) && storage.Pipeline.HasCustomElection(connection.GetJobData(job.Payload.Id)!.Job);
            var state = JobAttempt.Start(local, server, job.Run!.WorkflowId, next => Change(storage, connection, local, next, server));
            var mayEnd = state is not ProcessingState || !mayBeLastRetry;
            if (state is ProcessingState)
            {
                if (Perform(storage, connection, job.Payload.Id, resource, server) is not { } outcome) return null;
                state = Change(storage, connection, local, outcome, server);
            }

            var isKept = state is ScheduledState or EnqueuedState || (mayEnd && state is FailedState or DeletedState or SucceededState);
            return isKept ? ProgressOf(job, local) : null;
        });

    private static bool IsRetry(StoredJob job, LocalJob local) => local.Get(JobPipeline.ElectedParameter) is { } elected
        ? elected == ElectedRetry
        : job.Progress?.Generation == job.Task!.Generation && job.Timeout?.Outcome.IsManual != true
            && (local.State!.Name == ScheduledState.StateName || local.State.Name == EnqueuedState.StateName);

    // Processing itself is applied only when the job starts or times out, because the job is listed as Enqueued until then.
    private static IState ElectProcessing(SwimStorage storage, SwimConnection connection, LocalJob job, IState state, string server)
    {
        var data = connection.GetJobData(job.Payload.Id)!;
        var candidate = new BackgroundJob(job.Payload.Id, data.Job, data.CreatedAt, data.ParametersSnapshot);
        using var transaction = new SwimTransaction(storage, connection);
        state = storage.Pipeline.Elect(new ApplyStateContext(storage, connection, transaction, candidate, state, job.State!.Name));
        transaction.CommitData(job.Payload.Id);
        return state is ProcessingState ? state : Change(storage, connection, job, state, server, storage.Pipeline.Applier);
    }

    // Lets filters see a waiting job as they would in an attempt.
    private static T WithJob<T>(SwimStorage storage, StoredJob job, Func<LocalJob, SwimConnection, T> action)
    {
        var local = JobAttempt.Resume(job.Payload, job.Task!.Generation, job.Progress);
        storage.PendingParameters.PassTo(local, hasRun: job.Progress is not null || job.Task.Generation > 0);
        // The outcome may be discarded, so the job's next attempt must still find them.
        local.HasPendingParameters = false;
        using var connection = new SwimConnection(storage);
        connection.Add(local);
        var active = storage.Jobs.Attempts.Begin(job.Run!.WorkflowId);
        (active.Run, active.Job, storage.RunningJob.Value) = (job.Run, local, local);
        // The parameters are stored with the outcome. The callback only marks the job as running.
        local.OnChanged = static () => { };
        try
        {
            return action(local, connection);
        }
        finally
        {
            (local.OnChanged, storage.RunningJob.Value) = (null, null);
            storage.Jobs.Attempts.End(active);
        }
    }

    private static IState Change(
        SwimStorage storage, SwimConnection connection, LocalJob job, IState state, string server,
        IBackgroundJobStateChanger? changer = null)
    {
        var context = new StateChangeContext(storage, connection, job.Payload.Id, state) { ServerId = server };
        var applied = (changer ?? storage.Pipeline.ChangerFor(job, state)).ChangeState(context);
        storage.Jobs.Attempts.Current?.OnApplied(applied);
        return applied;
    }

    private static JobProgress ProgressOf(StoredJob job, LocalJob local) => new(job.Task!.Generation, local.State!, local.Changed);

    // Returns null if a filter would first wait for another lock, which is no timeout of this one.
    private static IState? Perform(SwimStorage storage, SwimConnection connection, string id, string resource, string server)
    {
        var data = connection.GetJobData(id)!;
        var job = new BackgroundJob(id, data.Job, data.CreatedAt, data.ParametersSnapshot);
        var context = new PerformContext(storage, connection, job, new JobCancellationToken(false));
        var isBlocked = false;
        connection.Lock = TakeLock;
        try
        {
            var result = storage.Pipeline.PerformerWith(new RefusingActivator(resource)).Perform(context);
            return isBlocked ? null : JobAttempt.StateAfter(context, result, DateTime.UtcNow - data.CreatedAt, TimeSpan.Zero);
        }
        catch (JobPerformanceException error) when (UnsupportedException.In(error) is null)
        {
            return isBlocked ? null : JobAttempt.StateAfter(error, server);
        }
        finally
        {
            connection.Lock = null;
        }

        IDisposable TakeLock(string name, TimeSpan timeout)
        {
            if (name == resource) throw new DistributedLockTimeoutException(name);
            try
            {
                // One thread checks all locks of this process, so it must not wait.
                return connection.ForwardLock(name, TimeSpan.Zero);
            }
            catch (DistributedLockTimeoutException)
            {
                isBlocked = true;
                throw;
            }
        }
    }

    // The performer begins a scope before it calls any method, so the method can't run even if no filter has asked for the lock.
    private sealed class RefusingActivator(string resource) : JobActivator
    {
        public override JobActivatorScope BeginScope(PerformContext context) => throw new DistributedLockTimeoutException(resource);
    }
}
