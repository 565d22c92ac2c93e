using System.Text.Json;
using Hangfire.States;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Jobs;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Startup;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Running;

/// <summary>
/// Implements Hangfire's continuations. A continuation is stored under its own key and waits for a signal, so it can be found and deleted
/// like any job. A separate task, its link, runs after the parent and either sends that signal or deletes the job. A link is idempotent.
/// </summary>
internal sealed class ContinuationHandler(SwimStorage storage, StartupGate startup, ILoggerFactory loggers)
{
    /// <summary>The reason that Hangfire gives when it deletes a continuation.</summary>
    public const string ConditionNotMet = "Continuation condition was not met";

    // A job can snooze only 1,000 times, so a link that has polled this often hands over to a new one.
    private const int PollsMax = 600;

    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);

    public void Run(JsonElement arguments, TaskContext task)
    {
        startup.WaitUntilStarted(task.CancellationToken);
        storage.Cluster.Verify(task);
        var link = StoredJson.ReadArguments<Link>(arguments);
        var child = storage.Jobs.Find(link.Child) is { Run: not null } stored
            ? stored
            : throw Missing($"Continuation {link.Child} isn't in the cluster yet. If ContinueJobWith threw, it never will be.");
        if (child.StateName != AwaitingState.StateName) return;

        using var connection = new SwimConnection(storage);
        var parent = connection.Read(link.Parent, static job => new Parent(job.StateName, job.Run?.WorkflowId), InOld)
            ?? storage.Old.StateDuringReturn(link.Parent) switch { { } state => new Parent(state, null), null => null }
            ?? throw Missing($"Job {link.Parent}, the parent of {link.Child}, has been deleted or is still in an outbox.");
        if (IsFinal(parent.State)) Settle(storage, child, parent.State);
        else if (parent.WorkflowId is null && task.Attempt < PollsMax) throw task.Snooze(TimeSpan.FromSeconds(task.Attempt));
        else storage.Jobs.StoreLink(link, parent.WorkflowId, task.WorkflowId);

        Parent InOld(global::Hangfire.Storage.IStorageConnection old) => new(old.GetStateData(link.Parent).Name, null);
    }

    /// <summary>Handles a link that failed. Swim fails it when its parent is deleted or expires after failing.</summary>
    public void OnLinkFailed(JobFailure failure, TaskContext task)
    {
        startup.WaitUntilStarted(task.CancellationToken);
        if (JobRequests.ChildOf(failure.Key) is not { } id) return;
        if (storage.Jobs.Find(id) is { } child && child.StateName == AwaitingState.StateName)
        {
            if (failure.Code != "PARENT_FAILED" || storage.Jobs.Find(child.Payload.Parent!.Id) is not null)
            {
                HangfireLog.ContinuationStuck(_log, id, failure.Id, failure.Message);
                return;
            }

            Settle(storage, child, DeletedState.StateName);
        }

        // A failure stays until it is deleted, and this one leaves nothing for a user to do.
        storage.Cluster.Client.DeleteAsync(new() { WorkflowId = failure.Id }).BlockOrNull();
    }

    /// <summary>Does the work of the links that are pending, because they won't find the outcome of a removed or requeued job.</summary>
    public static void SettleAll(SwimStorage storage, string parentId, string parentState)
    {
        if (!IsFinal(parentState)) return;
        foreach (var child in storage.Jobs.ContinuationsOf(parentId)) Settle(storage, child, parentState);
    }

    /// <summary>Settles the continuations that still wait although their parent has finished.</summary>
    public static void SettleOverlooked(SwimStorage storage, CancellationToken cancel)
    {
        var waiting = storage.Jobs.List(null, V1.WorkflowState.Running)
            .Where(static row => row.TasksDone == 0 && row.Labels.ContainsKey(Tools.ParentLabel));
        foreach (var rows in waiting.GroupBy(static row => row.Labels[Tools.ParentLabel], static row => row.WorkflowId))
        {
            cancel.ThrowIfCancellationRequested();
            if (storage.Jobs.Find(rows.Key)?.StateName is not { } state || !IsFinal(state)) continue;
            foreach (var child in rows.Select(storage.Jobs.Read))
            {
                if (child?.StateName == AwaitingState.StateName && child.Payload.Parent!.Id == rows.Key) Settle(storage, child, state);
            }
        }
    }

    private static bool IsFinal(string state) => state == SucceededState.StateName || state == DeletedState.StateName;

    // Error: JOB_NOT_FOUND (Hangfire). A `hangfire:link` run can't find a continuation or its parent. The job has been deleted, or isn't
    // stored yet.
    // Remedy: None while the run is being retried. If Swim logs error 2212, requeue or delete the continuation.
    private static TaskFailedException Missing(string message) => new("JOB_NOT_FOUND", message);

    /// <summary>Releases the continuation if its condition matches the parent's final state, and deletes it otherwise.</summary>
    private static void Settle(SwimStorage storage, StoredJob child, string parentState)
    {
        var parent = child.Payload.Parent!;
        if (parentState == SucceededState.StateName ? parent.AfterSuccess : parent.AfterDeletion)
        {
            // The filters for the change to the next state run in the job's own attempt, where its class is sure to exist.
            storage.Changes.Release(child, parentState);
            return;
        }

        using var connection = new SwimConnection(storage);
        var deleted = new DeletedState { Reason = ConditionNotMet };
        storage.Pipeline.StateChanger.ChangeState(
            new StateChangeContext(storage, connection, child.Payload.Id, deleted, AwaitingState.StateName));
    }

    /// <summary>The state of a parent, and its workflow unless it is in an outbox or the old storage.</summary>
    private sealed record Parent(string State, string? WorkflowId);
}
