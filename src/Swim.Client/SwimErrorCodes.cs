namespace Swim.Client;

/// <summary>Provides the common values of <see cref="SwimException.Code"/> and <see cref="Jobs.JobFailure.Code"/>.</summary>
public static class SwimErrorCodes
{
    /// <summary>The key belongs to a job of another handler or flow.</summary>
    public const string KeyTaken = "KEY_TAKEN";

    /// <summary>A bulk retry skipped the workflow, because it was replaced or cancelled since, or its parent never succeeded.</summary>
    public const string Outdated = "OUTDATED";

    /// <summary>The call needs a newer version on all nodes.</summary>
    public const string MemberTooOld = "MEMBER_TOO_OLD";

    /// <summary>The job that a continuation names does not exist.</summary>
    public const string ParentNotFound = "PARENT_NOT_FOUND";

    /// <summary>The job that a continuation waited for was cancelled.</summary>
    public const string ParentCancelled = "PARENT_CANCELLED";

    /// <summary>The job that a continuation waited for has failed, and was then deleted.</summary>
    public const string ParentFailed = "PARENT_FAILED";

    /// <summary>No job has this ID.</summary>
    public const string NotFound = "NOT_FOUND";

    /// <summary>The job has been deleted.</summary>
    public const string Collected = "COLLECTED";

    /// <summary>No schedule has this name.</summary>
    public const string ScheduleNotFound = "SCHEDULE_NOT_FOUND";

    /// <summary>The schedule belongs to the code of an application.</summary>
    public const string ScheduleDeclared = "SCHEDULE_DECLARED";

    /// <summary>No node answered. The call may have had its effect.</summary>
    public const string Unreachable = "UNREACHABLE";

    /// <summary>Too few of the nodes that store the job or key answered.</summary>
    public const string NoReplicaReachable = "NO_REPLICA_REACHABLE";

    /// <summary>The node has too much work that waits.</summary>
    public const string QueueFull = "QUEUE_FULL";

    /// <summary>The namespace has reached one of its limits.</summary>
    public const string NamespaceLimit = "NAMESPACE_LIMIT";

    /// <summary>The token does not allow the call.</summary>
    public const string PermissionDenied = "PERMISSION_DENIED";

    /// <summary>A request is not valid, or the arguments of a job do not fit its handler.</summary>
    public const string InvalidArgument = "INVALID_ARGUMENT";

    /// <summary>A call or an attempt took too long.</summary>
    public const string Timeout = "TIMEOUT";

    /// <summary>An attempt was silent for too long.</summary>
    public const string HeartbeatTimeout = "HEARTBEAT_TIMEOUT";

    /// <summary>The result of a handler cannot be written as JSON.</summary>
    public const string InvalidResult = "INVALID_RESULT";

    /// <summary>The result of a handler is too large.</summary>
    public const string ResultTooLarge = "RESULT_TOO_LARGE";

    /// <summary>A middleware returned without calling the handler.</summary>
    public const string HandlerNotCalled = "HANDLER_NOT_CALLED";

    /// <summary>An attempt was lost with its node.</summary>
    public const string Lost = "LOST";

    /// <summary>An attempt was lost with its worker.</summary>
    public const string WorkerLost = "WORKER_LOST";

    /// <summary>The attempts of a job kept ending their process.</summary>
    public const string Poisoned = "POISONED";
}
