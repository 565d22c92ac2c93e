using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Hangfire;
using Hangfire.Server;
using Hangfire.States;
using Hangfire.Storage;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Running;

/// <summary>
/// Runs one attempt of a Hangfire job. Hangfire's filters elect each state, as they would on its server. The states exist only in this
/// process, and the last one becomes the attempt's outcome.
/// </summary>
internal sealed class JobAttempt : IJobCancellationToken, IDisposable
{
    private const int StateChangeTries = 10, ResultLengthMax = 256 * 1024, StateBytesMax = 15 * 1024, StateValueLengthMax = 512;

    private const string SnoozedCode = "SNOOZED";

    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(366), CancellationTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DeletionCheckTimeout = TimeSpan.FromSeconds(5);

    private readonly SwimStorage _storage;
    private readonly SwimConnection _connection;
    private readonly LocalJob _job;
    private readonly V1.Workflow _workflow;
    private readonly V1.Task _taskSnapshot;
    private readonly TaskContext _task;
    private readonly LockTimeouts _timeouts;
    private readonly ActiveAttempt _active;
    private readonly string? _timeoutSeries;

    // The earlier attempt that adopted a timeout and saved the checkpoint, if any.
    private readonly int? _adoptedBy;

    private IDisposable? _lockWatch;

    public JobAttempt(SwimStorage storage, LockTimeouts timeouts, JobPayload payload, ActiveAttempt active, TaskContext task)
    {
        (_storage, _workflow, _taskSnapshot, _task) = (storage, active.Run!, active.Run!.Tasks[^1], task);
        // The workflow may have been read from a node that doesn't know of this attempt, for example across a partition.
        if (_taskSnapshot.Executor.Length == 0) _taskSnapshot.Executor = Environment.MachineName;
        var progress = task.CheckpointJson.Length > 0 ? StoredJson.Read<PublicCheckpoint>(task.CheckpointJson).Progress : null;
        (_timeouts, _active, _timeoutSeries) = (timeouts, active, TimeoutRecords.SeriesOf(_workflow, progress));
        if (progress?.Generation == _taskSnapshot.Generation && progress.AdoptedBy < task.Attempt) _adoptedBy = progress.AdoptedBy;
        _job = active.Job = Resume(payload, _taskSnapshot.Generation, progress);
        storage.PendingParameters.PassTo(_job, hasRun: progress is not null || _taskSnapshot.Generation > 0);
        _job.OnChanged = () => SaveProgress();
        _connection = new SwimConnection(storage);
        _connection.Add(_job);
    }

    public CancellationToken ShutdownToken => _task.CancellationToken;

    private JobPayload Payload => _job.Payload;

    private bool IsDeleted => _task.Outbox?.CancelReason == "CANCELLED";

    /// <summary>Returns a job with the state and the parameters that it has before an attempt.</summary>
    public static LocalJob Resume(JobPayload payload, int generation, JobProgress? progress)
    {
        var job = new LocalJob(payload)
        {
            // After a manual retry, the job keeps its parameters but starts from its queue.
            State = progress?.Generation == generation ? progress.State
                : generation == 0 ? StoredJob.FirstStateOf(payload)
                : StoredJob.Describe(new EnqueuedState(payload.Queue)),
        };
        foreach (var (name, value) in progress?.Parameters ?? []) job.Set(name, value);
        return job;
    }

    /// <summary>Takes a job through its queue to Processing, and returns that state or the one that a filter elected instead.</summary>
    public static IState Start(LocalJob job, string server, string worker, Func<IState, IState> change)
    {
        IState? state = null;
        if (job.State!.Name == AwaitingState.StateName) state = change(StoredJob.NextStateOf(job.Payload));
        else if (job.State.Name == ScheduledState.StateName) state = change(new EnqueuedState(job.Payload.Queue));
        if (state is null or EnqueuedState) state = change(NewProcessingState(server, worker));
        job.Set(JobPipeline.ElectedParameter, null);
        return state;
    }

    /// <summary>Returns the state to elect when the performer has returned.</summary>
    public static IState StateAfter(PerformContext context, object? result, TimeSpan latency, TimeSpan duration) =>
        context.Items.TryGetValue(HangfireInternals.CancelledItem, out var filter)
            ? new DeletedState { Reason = $"Canceled by filter '{filter}'" }
            : new SucceededState(result, (long)latency.TotalMilliseconds, (long)duration.TotalMilliseconds);

    /// <summary>Returns the state to elect when the performer has thrown.</summary>
    public static IState StateAfter(Exception error, string server) =>
        new FailedState(error is JobPerformanceException { InnerException: { } inner } ? inner : error, server)
        {
            Reason = "An exception occurred during performance of the job.",
        };

    public JsonElement Run()
    {
        var timeout = _storage.Jobs.Timeouts.FindLast(_timeoutSeries);
        if (timeout is not null) Adopt(timeout);
        if (timeout is not null || WasAdoptionInterrupted())
        {
            CompleteAdoption();
            if (_job.State!.Name == SucceededState.StateName) return Output();
        }

        // The previous attempt ended in this state, but was interrupted before the cluster had cancelled the job.
        if (_job.State!.Name == DeletedState.StateName) throw CancelInCluster();
        _storage.RunningJob.Value = _job;

        var state = Start(_job, _taskSnapshot.Executor, _task.WorkflowId, Change);
        if (state is not ProcessingState) return Finish(state);
        if (_active.HasWaited) _task.ReportProgress(0, ActiveAttempts.StartedMessage);

        var hasCustomFilters = _storage.Filters.HasCustom(_job) || _storage.Pipeline.HasCustomStateChanger;
        var outcome = Perform();
        // Filters must not see a deleted job succeed or fail. A snooze completes the cancellation. If nothing outside this attempt
        // would learn of a success, it is enough that the planner discards the outcome.
        var isObserved = outcome is not SucceededState || hasCustomFilters || _connection.HasWritten || _job.HasPendingParameters;
        if (isObserved && IsDeletedInCluster()) throw _task.Snooze(default);
        return Finish(Change(outcome));
    }

    public void ThrowIfCancellationRequested()
    {
        if (IsDeleted) throw new JobAbortedException();
        ShutdownToken.ThrowIfCancellationRequested();
    }

    public void Dispose()
    {
        _job.OnChanged = null;
        _lockWatch?.Dispose();
        _connection.Dispose();
    }

    // Filters test for this type, whose constructor isn't public.
    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern ProcessingState NewProcessingState(string serverId, string workerId);

    // The filters for this state ran when the job timed out waiting for its lock. Nothing is saved yet, because a checkpoint ends the
    // series of records, and the next attempt must find this one if a call fails.
    private void Adopt(TimeoutRecord timeout)
    {
        var onChanged = _job.OnChanged;
        (_job.OnChanged, _job.State) = (null, timeout.Outcome.Progress.State);
        // Timeouts must not use up the retries that the job may need for its own failures.
        var parameters = timeout.Outcome.Progress.Parameters.Where(static entry => entry.Key != JobPipeline.RetryCountParameter);
        foreach (var (name, value) in parameters) _job.Set(name, value);
        _storage.PendingParameters.PassTo(_job, hasRun: true);
        _storage.Jobs.Timeouts.Close(timeout);
        _job.OnChanged = onChanged;
    }

    // Once the cluster has recorded the snooze, it decides when the job runs, which is earlier after Requeue or Reschedule.
    private bool WasAdoptionInterrupted() => _adoptedBy is { } adopter && (_job.State!.Name != ScheduledState.StateName
        || !HasSnoozed(adopter));

    // If the adoption of an attempt that has since been dropped had been interrupted, a later attempt would have taken it over.
    private bool HasSnoozed(int attempt) => (attempt > 1 && attempt - 1 <= _taskSnapshot.DroppedAttempts)
        || _taskSnapshot.Attempts.Any(ended =>
            ended.Generation == _taskSnapshot.Generation && ended.Attempt == attempt && ended.Error?.Code == SnoozedCode);

    // Throws if the adopted state is Failed or isn't due yet.
    private void CompleteAdoption()
    {
        SaveProgress(adoptedBy: _task.Attempt);
        var state = _job.State!;
        if (state.Name == FailedState.StateName)
        {
            var (type, message) = (state.Data["ExceptionType"], state.Data["ExceptionMessage"]);
            throw new TaskFailedException(type[(type.LastIndexOf('.') + 1)..], message) { Retryable = false };
        }

        if (TimeoutOutcome.RetryTimeOf(state) - DateTime.UtcNow is { Ticks: > 0 } delay) throw Postpone(delay);
    }

    // A filter that throws is tried again, as on Hangfire's server. If it keeps throwing, the job fails without filters, and so without a
    // retry, because its method may already have run.
    private IState Change(IState state)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                var context = new StateChangeContext(_storage, _connection, Payload.Id, state) { ServerId = _taskSnapshot.Executor };
                var applied = _storage.Pipeline.ChangerFor(_job, state).ChangeState(context);
                _active.OnApplied(applied);
                return applied;
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                if (tries == StateChangeTries || UnsupportedException.In(error) is not null)
                    throw Fail(error, $"A filter threw while the state was changed to '{state.Name}'.");
                ShutdownToken.WaitHandle.WaitOne(TimeSpan.FromSeconds(tries - 1));
                ShutdownToken.ThrowIfCancellationRequested();
            }
        }
    }

    private IState Perform()
    {
        var data = _connection.GetJobData(Payload.Id)!;
        _job.Loaded = null;
        try
        {
            ParentOutcome.Pass(Payload, data.Job, _workflow, _connection);
            if (Payload.Parent is not null) _storage.Allowed.CheckValues(Payload.Parameters.Values);
        }
        catch (Exception error) when (error is UnsupportedException or InvalidOperationException)
        {
            throw Fail(error, "The result of the job's parent can't be used.");
        }

        var job = new BackgroundJob(Payload.Id, data.Job, data.CreatedAt, _job.Parameters);
        var context = new PerformContext(_storage, _connection, job, this);
        var (latency, startedAt) = (DateTime.UtcNow - data.CreatedAt, Stopwatch.GetTimestamp());
        _connection.Lock = (resource, timeout) => TakeLock(job, resource, timeout);
        try
        {
            ThrowIfCancellationRequested();
            var result = _storage.Pipeline.Performer.Perform(context);
            // A job that was deleted while it ran stays deleted, even if its method ignored the token.
            if (IsDeleted) throw new JobAbortedException();
            return StateAfter(context, result, latency, Stopwatch.GetElapsedTime(startedAt));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A deletion or shutdown has interrupted the method, which isn't a failure and uses up no retry.
            if (IsDeleted || ShutdownToken.IsCancellationRequested) throw new OperationCanceledException(null, error, ShutdownToken);
            if (error is JobAbortedException) return new DeletedState { Reason = "The job threw JobAbortedException." };
            if (UnsupportedException.In(error) is { } unsupported) throw Fail(unsupported, "The job uses an unsupported feature.");
            return StateAfter(error, _taskSnapshot.Executor);
        }
        finally
        {
            _lockWatch?.Dispose();
        }
    }

    // A call to Delete can return before its cancellation has reached this attempt.
    private bool IsDeletedInCluster()
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(ShutdownToken);
        timeout.CancelAfter(DeletionCheckTimeout);
        try
        {
            var run = _storage.Cluster.Client.GetAsync(_task.WorkflowId, _task.Namespace, cancel: timeout.Token).Block();
            // A node that has missed a requeue still reports the earlier deletion.
            return run is { State: V1.WorkflowState.Cancelling or V1.WorkflowState.Cancelled, Tasks: [.., var task] }
                && task.Generation >= _taskSnapshot.Generation;
        }
        catch (Exception error) when (error is SwimException or OperationCanceledException or ObjectDisposedException)
        {
            // The method has already run, so its outcome is reported. The planner discards it if the job was deleted.
            return IsDeleted;
        }
    }

    // The job's concurrency key already keeps other jobs in Swim out.
    private IDisposable? TakeLock(BackgroundJob job, string resource, TimeSpan timeout)
    {
        if (resource != _storage.Pipeline.ResourceOf(_storage, job)) return _connection.ForwardLock(resource, timeout);
        _lockWatch ??= _timeouts.Watch(_workflow, job.Job, resource, timeout);
        return _storage.Old.LockWhileServersRun(resource, timeout);
    }

    private JsonElement Finish(IState state)
    {
        if (state is SucceededState) return Output();
        SaveProgress();
        throw state switch
        {
            FailedState failed => Failure(failed.Exception, retryAfter: null),
            ScheduledState scheduled => Postpone(DateTime.SpecifyKind(scheduled.EnqueueAt, DateTimeKind.Utc) - DateTime.UtcNow),
            EnqueuedState => Postpone(TimeSpan.Zero),
            DeletedState => CancelInCluster(),
            _ => Fail(new UnsupportedException($"the state '{state.Name}' after a job has started", "Change the filter that elects it.")),
        };
    }

    private JsonElement Output()
    {
        if (_job.State!.Data.TryGetValue("Result", out var result) && result.Length > ResultLengthMax && _job.State.Data.Remove("Result"))
            _job.State.Data[ParentOutcome.ResultDropped] = bool.TrueString;

        return StoredJson.Write(new JobProgress(_taskSnapshot.Generation, _job.State, _job.Changed));
    }

    private Exception Postpone(TimeSpan delay)
    {
        if (delay > DelayMax)
            return Fail(new UnsupportedException("postponing a started job for over 366 days", "Schedule a new job instead."));
        delay = TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(delay.TotalMilliseconds)));
        return _job.Failure is { } failure ? Failure(failure, delay) : _task.Snooze(delay);
    }

    private TaskFailedException Fail(Exception error, string? reason = null)
    {
        _job.State = StoredJob.Describe(new FailedState(error, _taskSnapshot.Executor) { Reason = reason });
        SaveProgress();
        return Failure(error, retryAfter: null);
    }

    private static TaskFailedException Failure(Exception error, TimeSpan? retryAfter) =>
        new(error.GetType().Name, error.Message, error) { Retryable = retryAfter is not null, RetryAfter = retryAfter ?? default };

    // An attempt can't end as cancelled by itself.
    private Exception CancelInCluster()
    {
        _storage.Cluster.Client.CancelAsync(_task.WorkflowId, _task.Namespace).Block();
        return ShutdownToken.WaitHandle.WaitOne(CancellationTimeout)
            ? new OperationCanceledException(ShutdownToken)
            : _task.Snooze(default);
    }

    private void SaveProgress(int? adoptedBy = null)
    {
        var state = _job.State!;
        if (StoredJson.SizeOf(state) > StateBytesMax)
        {
            var shortened = state.Data.Take(4).ToDictionary(static entry => entry.Key, static entry => Shorten(entry.Value));
            state = new StateData { Name = state.Name, Reason = Shorten(state.Reason), Data = shortened };
        }

        var progress = new JobProgress(_taskSnapshot.Generation, state, _job.Changed) { AdoptedBy = adoptedBy };
        _task.Checkpoint(StoredJson.Write(new PublicCheckpoint(progress)));

        static string? Shorten(string? text) => text?[..Math.Min(text.Length, StateValueLengthMax)];
    }
}
