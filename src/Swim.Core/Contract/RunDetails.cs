using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>The reasons why a workflow may need an operator's attention. A child workflow's concerns also apply to its ancestors.</summary>
[Flags]
internal enum Concerns
{
    /// <summary>The workflow needs no attention.</summary>
    None = 0,

    /// <summary>The workflow has failed, completely or in part.</summary>
    Failed = 1,

    /// <summary>A compensation has failed, and has no attempts left.</summary>
    RollbackFailed = 2,

    /// <summary>The workflow is waiting for an event that is marked as an approval, or has "approv" in its name.</summary>
    Approval = 4,

    /// <summary>A task is ready, but no worker or node can run it.</summary>
    Unserved = 8,

    /// <summary>
    /// A task is ready and nothing has changed for five minutes, a task is still being retried after three attempts, or the workflow waits
    /// for a quorum.
    /// </summary>
    Stuck = 16,

    /// <summary>The code of a workflow method can't continue, or its journal has split into conflicting branches.</summary>
    Blocked = 32,
}

/// <summary>Describes the first failure in a workflow.</summary>
/// <param name="Task">The path of the failed task through the child workflows.</param>
/// <param name="Tool">The tool of the failed task.</param>
/// <param name="Code">The error code.</param>
/// <param name="Message">The start of the error message.</param>
internal sealed record RunFailure(string Task, string Tool, string Code, string Message)
{
    internal static WireForm<RunFailure> Form { get; } = new(
        4,
        static (ref to, failure) =>
        {
            to.Write(failure.Task);
            to.Write(failure.Tool);
            to.Write(failure.Code);
            to.Write(failure.Message);
        },
        static (ref from) => new(from.ReadText(), from.ReadText(), from.ReadText(), from.ReadText()));
}

/// <summary>Describes a task that is waiting for an event. <c>Task</c> is the task's path, and <c>Name</c> is the event's name.</summary>
internal sealed record AwaitedEvent(string Task, string Name)
{
    internal static WireForm<AwaitedEvent> Form { get; } = new WireForm<AwaitedEvent>(
        2,
        static (ref to, wait) =>
        {
            to.Write(wait.Task);
            to.Write(wait.Name);
        },
        static (ref from) => new(from.ReadText(), from.ReadText()))
        .Then(
            static wait => wait.NeedsApproval != IsApproval(wait.Name),
            static (ref to, wait) => to.Write(wait.NeedsApproval),
            static (ref from, wait) => wait with { NeedsApproval = from.ReadBoolean() })
        .Then(
            static wait => wait.Receiver is not null,
            static (ref to, wait) => to.WriteId(wait.Receiver ?? default),
            static (ref from, wait) => wait with { Receiver = from.ReadId().OrNull() });

    /// <summary>
    /// If a child workflow method is waiting, the ID of that child, to which the event must be sent. It is null otherwise.
    /// </summary>
    internal WorkflowId? Receiver { get; init; }

    /// <summary>True if a person is expected to send the event.</summary>
    internal bool NeedsApproval { get; init; } = IsApproval(Name);

    /// <summary>
    /// Returns true if an event's name suggests that a person should send it. This is the default for a wait that isn't explicitly marked,
    /// although any event can approve or reject.
    /// </summary>
    public static bool IsApproval(string name) => WaitTerms.SuggestsApproval(name);
}

/// <summary>Describes a failed attempt that will be retried.</summary>
internal sealed record FailedAttempt(int Attempt, RunFailure Failure)
{
    public static WireForm<FailedAttempt> Form { get; } = new(
        2,
        static (ref to, failed) =>
        {
            to.Write(failed.Attempt);
            RunFailure.Form.Write(ref to, failed.Failure);
        },
        static (ref from) => new(from.ReadIndex(), RunFailure.Form.Read(ref from)));
}

/// <summary>
/// Counts the helper tasks that the C# client has added to a workflow (see <see cref="Workflows.AddedTasks"/>), and how many of them have
/// finished.
/// </summary>
internal readonly record struct AddedTaskCount(int Tasks, int Ended)
{
    public static WireForm<AddedTaskCount> Form { get; } = new(
        2,
        static (ref to, added) =>
        {
            to.Write(added.Tasks);
            to.Write(added.Ended);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadIndex()));
}

/// <summary>The details about a workflow that a list includes only on request.</summary>
/// <param name="Concerns">All reasons why the workflow needs attention.</param>
/// <param name="Failure">The first failure, or null unless the workflow has finished with one.</param>
/// <param name="Waits">Up to <see cref="WaitsMax"/> events that the workflow is waiting for, with approvals first.</param>
/// <param name="WaitCount">The total number of tasks that are waiting for an event.</param>
/// <param name="HasUndos">True if the workflow has compensations, and so can be rolled back.</param>
internal sealed record RunDetails(Concerns Concerns, RunFailure? Failure, IReadOnlyList<AwaitedEvent> Waits, int WaitCount, bool HasUndos)
{
    /// <summary>The maximum number of entries in <c>Waits</c>, which keeps a page of 1,000 workflows small.</summary>
    public const int WaitsMax = 5;

    internal AddedTaskCount Added { get; init; }

    /// <summary>The attempt that failed, if the workflow is <see cref="RunActivity.Retrying"/>. It is null otherwise.</summary>
    internal FailedAttempt? Retry { get; init; }

    /// <summary>The cause of <see cref="Concerns.Blocked"/>. Its task path is empty unless a child workflow is blocked.</summary>
    internal RunFailure? Block { get; init; }

    internal static WireForm<RunDetails> Form { get; } = new WireForm<RunDetails>(
        5,
        static (ref to, details) =>
        {
            to.Write((int)details.Concerns);
            RunFailure.Form.Write(ref to, details.Failure);
            AwaitedEvent.Form.WriteList(ref to, details.Waits);
            to.Write(details.WaitCount);
            to.Write(details.HasUndos);
        },
        static (ref from) => new(
            (Concerns)from.ReadIndex(), from.ReadOptional(RunFailure.Form.Read), from.ReadList(AwaitedEvent.Form.Read, WaitsMax),
            from.ReadIndex(), from.ReadBoolean()))
        .Then(
            static details => details.Added != default,
            static (ref to, details) => AddedTaskCount.Form.Write(ref to, details.Added),
            static (ref from, details) => details with { Added = AddedTaskCount.Form.Read(ref from) })
        .Then(
            static details => details.Retry is not null,
            static (ref to, details) => FailedAttempt.Form.Write(ref to, details.Retry),
            static (ref from, details) => details with { Retry = from.ReadOptional(FailedAttempt.Form.Read) })
        .Then(
            static details => details.Block is not null,
            static (ref to, details) => RunFailure.Form.Write(ref to, details.Block),
            static (ref from, details) => details with { Block = from.ReadOptional(RunFailure.Form.Read) });
}

/// <summary>Filters for a list of workflows. An empty filter matches every workflow.</summary>
/// <param name="Concerns">The concerns that a workflow must all have.</param>
/// <param name="NamePart">A string that the workflow's name must contain, ignoring case.</param>
/// <param name="FailedTool">The tool that the workflow's <see cref="RunFailure"/> must have.</param>
/// <param name="FailedCode">The error code that the workflow's <c>RunFailure</c> must have.</param>
internal sealed record RunFocus(Concerns Concerns, string NamePart = "", string FailedTool = "", string FailedCode = "")
{
    internal static WireForm<RunFocus> Form { get; } = new(
        4,
        static (ref to, focus) =>
        {
            to.Write((int)focus.Concerns);
            to.Write(focus.NamePart);
            to.Write(focus.FailedTool);
            to.Write(focus.FailedCode);
        },
        static (ref from) => new((Concerns)from.ReadIndex(), from.ReadText(), from.ReadText(), from.ReadText()));
}
