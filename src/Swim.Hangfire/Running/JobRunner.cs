using System.Text.Json;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Running;

/// <summary>
/// Prepares and runs an attempt of a Hangfire job. It waits for the application's startup and for a free worker, and verifies that the job
/// came from a trusted caller.
/// </summary>
internal sealed class JobRunner(
    SwimStorage storage, WorkerLimiter workers, LockTimeouts timeouts, StartupGate startup, ILoggerFactory loggers)
{
    private static readonly TimeSpan OutageDelay = TimeSpan.FromSeconds(5);

    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);

    public JsonElement Run(JsonElement arguments, TaskContext task)
    {
        var active = storage.Jobs.Attempts.Begin(task.WorkflowId);
        try
        {
            return Run(arguments, task, active);
        }
        finally
        {
            storage.Jobs.Attempts.End(active);
        }
    }

    private static void ReportWaiting(TaskContext task, ActiveAttempt active)
    {
        if (!active.HasWaited) task.ReportProgress(0, ActiveAttempts.WaitingMessage);
        active.HasWaited = true;
    }

    private JsonElement Run(JsonElement arguments, TaskContext task, ActiveAttempt active)
    {
        if (startup.Holds(storedUnixMs: long.MaxValue)) ReportWaiting(task, active);
        startup.WaitUntilStarted(task.CancellationToken);
        var server = workers.Take(Tools.QueueOf(task.HandlerName)!, () => ReportWaiting(task, active), task.CancellationToken);
        try
        {
            // A job may have been deleted while it waited here, and a checkpoint may refer to an earlier attempt.
            var run = storage.Cluster.Verify(task, mayUseAssignment: !active.HasWaited && task.CheckpointJson.Length == 0);
            if (startup.Holds(run.CreatedUnixMs))
            {
                ReportWaiting(task, active);
                startup.WaitUntilBacklogIsReleased(task.CancellationToken);
                run = storage.Cluster.Verify(task);
            }

            var job = StoredJson.ReadArguments<JobPayload>(arguments);
            // A continuation needs the output of the task that waited for its parent.
            if (job.Parent is not null && run.Tasks.Count == 1) run = storage.Cluster.Verify(task);
            if (run.Key != JobIds.KeyOf(job.Id)) throw SecureClient.UntrustedJobError();
            // The cancellation of a job that has just been deleted may not have reached this process yet.
            if (run.State is V1.WorkflowState.Cancelling or V1.WorkflowState.Cancelled) throw task.Snooze(OutageDelay);
            active.Run = run;
            using var attempt = new JobAttempt(storage, timeouts, job, active, task);
            return attempt.Run();
        }
        catch (SwimException outage)
        {
            // This is one of the adapter's own calls. What the job's method throws has become a state by now.
            HangfireLog.Postponed(_log, task.WorkflowId, outage);
            throw task.Snooze(OutageDelay);
        }
        catch (Exception error) when (error is not (TaskFailedException or TaskSnoozedException or OperationCanceledException)
            && !Client.OutOfMemory.Caused(error))
        {
            // Swim would retry this without a delay, a thousand times.
            throw new TaskFailedException(error.GetType().Name, error.Message, error) { Retryable = false };
        }
        finally
        {
            workers.Return(server);
        }
    }
}
