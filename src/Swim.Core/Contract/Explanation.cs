using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Asks why the unfinished tasks of a workflow aren't running. The workflow's planner can give the most complete answer. The reply is
/// <c>Explained</c>.
/// </summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow's ID.</param>
/// <param name="Task">
/// The only task to explain, in any state. If empty, all tasks that are neither finished nor running are explained.
/// </param>
internal sealed record ExplainCommand(string Namespace, WorkflowId Id, string Task) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    internal static WireForm<ExplainCommand> Form => CommandForm.Of<ExplainCommand>(
        1,
        static (ref to, explain) => to.Write(explain.Task),
        static (ref from, ns, id) => new(ns, id, from.ReadText()));
}

/// <summary>The reply to an <c>ExplainCommand</c>. It says why tasks aren't running, based on what one owner knows at one moment.</summary>
/// <param name="Id">The workflow's ID.</param>
/// <param name="State">The workflow's state.</param>
/// <param name="AnsweredBy">The owner that produced this reply.</param>
/// <param name="Planner">The workflow's planner according to that owner, or <c>NodeId.None</c> if there is none.</param>
/// <param name="Tasks">The explanations of up to <see cref="TasksMax"/> tasks.</param>
/// <param name="More">The number of further tasks that were left out.</param>
internal sealed record Explained(
    WorkflowId Id, WorkflowState State, NodeId AnsweredBy, NodeId Planner, IReadOnlyList<TaskExplanation> Tasks, int More) : Reply
{
    /// <summary>The maximum number of entries in <see cref="Tasks"/>.</summary>
    public const int TasksMax = 1_000;

    internal static WireForm<Explained> Form => new(
        7,
        static (ref to, reply) =>
        {
            to.WriteIdFields(reply.Id);
            to.Write((byte)reply.State);
            to.Write(reply.AnsweredBy.Value);
            to.Write(reply.Planner.Value);
            TaskExplanation.Form.WriteList(ref to, reply.Tasks);
            to.Write(reply.More);
        },
        static (ref from) => new(
            from.ReadIdFields(), (WorkflowState)from.ReadByte(), from.ReadNode(), from.ReadNode(),
            from.ReadList(TaskExplanation.Form.Read, TasksMax), from.ReadInt32()));
}

/// <summary>Explains why one task isn't running.</summary>
/// <param name="Task">The task's name.</param>
/// <param name="State">The task's state.</param>
/// <param name="Reason">The kind of reason.</param>
/// <param name="Text">The reason as a message for people. It also says what is unknown, if that matters.</param>
/// <param name="SinceUnixMs">The time since which the reason has applied, or 0 if unknown.</param>
/// <param name="UntilUnixMs">The earliest time at which the reason can stop applying, or 0 if unknown.</param>
internal sealed record TaskExplanation(
    string Task, TaskState State, WaitReason Reason, string Text, long SinceUnixMs = 0, long UntilUnixMs = 0)
{
    internal static readonly WireForm<TaskExplanation> Form = new WireForm<TaskExplanation>(
        6,
        static (ref to, task) =>
        {
            to.Write(task.Task);
            to.Write((byte)task.State);
            to.Write((byte)task.Reason);
            to.Write(task.Text);
            to.Write(task.SinceUnixMs);
            to.Write(task.UntilUnixMs);
        },
        static (ref from) => new(
            from.ReadText(), (TaskState)from.ReadByte(), (WaitReason)from.ReadByte(), from.ReadText(), from.ReadInt64(), from.ReadInt64()))
        .Then(
            static task => task.Event.Length > 0,
            static (ref to, task) => to.Write(task.Event),
            static (ref from, task) => task with { Event = from.ReadText() });

    /// <summary>The name of the event that the task is waiting for. It is empty for any other reason.</summary>
    internal string Event { get; init; } = "";
}

/// <summary>The kinds of reasons why a task isn't running.</summary>
internal enum WaitReason : byte
{
    /// <summary>The owner that replied knows of nothing that blocks the task.</summary>
    Nothing = 1,

    /// <summary>Other tasks must succeed first.</summary>
    Dependencies = 2,

    /// <summary>The task is queued until an executor has a free slot.</summary>
    Slot = 3,

    /// <summary>No member can currently run the task's tool.</summary>
    NoMember = 4,

    /// <summary>The task has failed, and will be retried later.</summary>
    Retry = 5,

    /// <summary>
    /// The task may start only after a majority of nodes has agreed, but too few are reachable, or they rejected the request.
    /// </summary>
    Majority = 6,

    /// <summary>The task's claim (its assignment to an executor) isn't yet on the disks of a majority of the home owners.</summary>
    Disks = 7,

    /// <summary>The task was sent to an executor, which hasn't yet confirmed that it is running.</summary>
    Dispatched = 8,

    /// <summary>The task is running.</summary>
    Running = 9,

    /// <summary>The task has finished.</summary>
    Ended = 10,

    /// <summary>The task's workflow is being cancelled.</summary>
    Cancelling = 11,

    /// <summary>Only the planner knows the reason, and another owner has replied.</summary>
    Planner = 12,

    /// <summary>The planner itself isn't ready to assign tasks.</summary>
    NotReady = 13,

    /// <summary>A concurrency key, a rate limit or the workflow's own limit blocks the task.</summary>
    Limit = 14,

    /// <summary>The task is waiting for an event or a time.</summary>
    Event = 15,

    /// <summary>The task is waiting for its child workflow.</summary>
    Child = 16,

    /// <summary>The task's workflow is paused.</summary>
    Paused = 17,

    /// <summary>A circuit breaker is open.</summary>
    Breaker = 18,
}
