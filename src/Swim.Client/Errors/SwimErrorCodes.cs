namespace Swim.Client;

/// <summary>Defines constants for common values of <see cref="SwimException.Code"/> and <see cref="Jobs.JobFailure.Code"/>.</summary>
/// <remarks>For the full list, see docs/reference/error-codes.md.</remarks>
public static class SwimErrorCodes
{
    // Error: KEY_TAKEN (conflict)
    // Remedy: Choose another job key. The error's `holder` identifies the existing workflow.
    /// <summary>The job key belongs to a different handler's job, or to a workflow with a different document or input.</summary>
    public const string KeyTaken = "KEY_TAKEN";

    // Error: OUTDATED (retry)
    // Remedy: If you still need it, retry it individually.
    /// <summary>
    /// A bulk retry skipped the workflow, because a later call with its job key replaced or cancelled it, or its parent never succeeded.
    /// </summary>
    public const string Outdated = "OUTDATED";

    // Error: MEMBER_TOO_OLD (cluster state)
    // Remedy: [Upgrade](docs/operations/upgrading.md) the member, or remove it if it is permanently gone.
    /// <summary>A member runs a version of Swim that doesn't support the feature.</summary>
    public const string MemberTooOld = "MEMBER_TOO_OLD";

    // Error: PARENT_NOT_FOUND (not found)
    // Remedy: Check the parent's ID, and use the same namespace for both.
    /// <summary>A continuation's parent doesn't exist.</summary>
    public const string ParentNotFound = "PARENT_NOT_FOUND";

    // Error: PARENT_CANCELLED (cancellation)
    // Remedy: Enqueue the work again if you still need it. To run such continuations anyway, set `EvenIfCancelled`.
    /// <summary>The continuation was cancelled, because its parent was cancelled.</summary>
    public const string ParentCancelled = "PARENT_CANCELLED";

    // Error: PARENT_FAILED (cancellation)
    // Remedy: Retry the continuation to run it anyway.
    /// <summary>The continuation's parent failed, and was then deleted.</summary>
    public const string ParentFailed = "PARENT_FAILED";

    // Error: NOT_FOUND (not found)
    // Remedy: Check the ID and namespace.
    /// <summary>The job or workflow doesn't exist: a majority of its owners have no workflow with this ID.</summary>
    public const string NotFound = "NOT_FOUND";

    // Error: COLLECTED (not found)
    // Remedy: To keep workflows longer, increase their [retention](docs/operations/retention.md).
    /// <summary>The workflow was deleted within about the last 24 hours (the <c>Grace</c> node option).</summary>
    public const string Collected = "COLLECTED";

    // Error: SCHEDULE_NOT_FOUND (not found)
    // Remedy: Run `swim schedule list`. To delete a recurring job that may not exist, add `--if-exists`.
    /// <summary>No recurring job has this name.</summary>
    public const string ScheduleNotFound = "SCHEDULE_NOT_FOUND";

    // Error: SCHEDULE_DECLARED (client)
    // Remedy: Change the declaration, or use another name.
    /// <summary>You tried to change a recurring job that an application declares in code.</summary>
    public const string ScheduleDeclared = "SCHEDULE_DECLARED";

    // Error: SCHEDULE_HEADERS_DIFFER (client)
    // Remedy: Pass the header in `ScheduleOptions.Headers`, or change only the time with `SetScheduleCronAsync`.
    /// <summary>Replacing a recurring job would change a header, such as its tenant, that the call doesn't name.</summary>
    public const string ScheduleHeadersDiffer = "SCHEDULE_HEADERS_DIFFER";

    // Error: UNREACHABLE (client)
    // Remedy: Check the address, the gRPC port and that the node is running.
    /// <summary>No node accepted the connection, or the connection broke. The call may still have taken effect.</summary>
    public const string Unreachable = "UNREACHABLE";

    // Error: NO_REPLICA_REACHABLE (unavailable)
    // Remedy: [Start the missing nodes](docs/operations/troubleshooting.md#no-replica-is-reachable), and retry.
    /// <summary>No owner responded, or too few responded to be sure that the workflow doesn't exist.</summary>
    public const string NoReplicaReachable = "NO_REPLICA_REACHABLE";

    // Error: QUEUE_FULL (overload)
    // Links: [too many queued tasks](docs/reference/priorities-and-limits.md#backpressure),
    // [too many unreceived signals](docs/guide/entities.md#limit-the-backlog)
    // Remedy: Add slots or workers, or enqueue more slowly.
    /// <summary>The node has too many queued tasks, or a workflow method has too many unreceived signals.</summary>
    public const string QueueFull = "QUEUE_FULL";

    // Error: NAMESPACE_LIMIT (overload)
    // Links: [namespace](docs/reference/priorities-and-limits.md#namespaces)
    // Remedy: Retry later, or raise the limit with `swim namespace set`.
    /// <summary>The namespace has reached a limit.</summary>
    public const string NamespaceLimit = "NAMESPACE_LIMIT";

    /// <summary>The access token doesn't grant permission for the call.</summary>
    public const string PermissionDenied = "PERMISSION_DENIED";

    /// <summary>The request is invalid, or a job's arguments don't match its handler's parameters.</summary>
    public const string InvalidArgument = "INVALID_ARGUMENT";

    // Error: TIMEOUT (unavailable). No response arrived in time.
    // Remedy: Repeat the call with the same job key, or increase the timeout.
    /// <summary>A call or an attempt exceeded its time limit. A call that timed out may still have taken effect.</summary>
    public const string Timeout = "TIMEOUT";

    // Error: HEARTBEAT_TIMEOUT (attempt)
    // Links: [report progress or a checkpoint](docs/guide/long-running-jobs.md)
    // Remedy: Report more often, or increase `HeartbeatTimeout`.
    /// <summary>The handler didn't report progress or a checkpoint within its <c>HeartbeatTimeout</c>.</summary>
    public const string HeartbeatTimeout = "HEARTBEAT_TIMEOUT";

    // Error: INVALID_RESULT, INVALID_CHECKPOINT (attempt). The result or checkpoint isn't valid JSON.
    // Remedy: Use a [serializable type](docs/reference/serialization.md).
    /// <summary>The handler's result can't be serialized as JSON. The attempt isn't retried.</summary>
    public const string InvalidResult = "INVALID_RESULT";

    /// <summary>The handler's serialized result exceeds the size limit. The attempt isn't retried.</summary>
    public const string ResultTooLarge = "RESULT_TOO_LARGE";

    // Error: WORKFLOW_ENDED (workflow state)
    // Remedy: If the error has a `successor` or a `holder`, repeat the call with that ID. Otherwise, start a new workflow if there is more
    // to do.
    /// <summary>The workflow has finished, so it can't be paused, and didn't receive the signal or request.</summary>
    public const string WorkflowEnded = "WORKFLOW_ENDED";

    // Error: NO_REPLY (workflow state)
    // Links: [request](docs/guide/entities.md#reply-to-a-request)
    // Remedy: Check the run's steps to see what the handler did.
    /// <summary>A request was discarded, or the workflow method received it and won't reply. The request may have taken effect.</summary>
    public const string NoReply = "NO_REPLY";

    // Error: HANDLER_FAILED (workflow logic)
    // Links: [request](docs/guide/entities.md#reply-to-a-request)
    // Remedy: Find the exception in the worker's log (event 2125), and fix the handler.
    /// <summary>The handler of a request threw an unexpected exception. Its steps were compensated, and the workflow continues.</summary>
    public const string HandlerFailed = "HANDLER_FAILED";

    // Error: REQUEST_EXPIRED (workflow state)
    // Links: [request's deadline](docs/guide/entities.md#give-a-request-a-deadline)
    // Remedy: Send a new request with a new event ID.
    /// <summary>A request's deadline passed before its handler started, so the request is never handled.</summary>
    public const string RequestExpired = "REQUEST_EXPIRED";

    // Error: HANDLER_NOT_CALLED (attempt)
    // Links: [Middleware](docs/guide/middleware.md)
    // Remedy: Call it, or throw `TaskFailedException` to reject the job.
    /// <summary>Middleware returned without calling <c>next()</c>, so the handler didn't run.</summary>
    public const string HandlerNotCalled = "HANDLER_NOT_CALLED";

    // Error: WAITS_FOR_OWN_LIMIT (attempt)
    // Remedy: Don't wait for the result in the handler, or make both calls from a workflow method.
    /// <summary>A handler waited for a job or workflow that needs a concurrency limit which the handler itself holds.</summary>
    public const string WaitsForOwnLimit = "WAITS_FOR_OWN_LIMIT";

    // Error: LOST, WORKER_LOST (attempt). The node or worker crashed or stopped responding.
    // Remedy: Normally none, because the task runs again. With `at_most_once`, the task fails with `LOST`, so check whether it took effect
    // before you retry.
    /// <summary>The attempt was interrupted because its node crashed or stopped responding.</summary>
    public const string Lost = "LOST";

    /// <summary>The attempt was interrupted because its worker crashed or stopped responding.</summary>
    public const string WorkerLost = "WORKER_LOST";

    // Error: POISONED (attempt)
    // Links: [crash its process repeatedly](docs/reference/guarantees.md#tasks-that-crash-their-process)
    // Remedy: Fix the crash, such as running out of memory, and run `swim retry`.
    /// <summary>The task failed permanently, because it appears to crash its process repeatedly.</summary>
    public const string Poisoned = "POISONED";
}
