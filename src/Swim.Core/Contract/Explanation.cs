using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Say why the open tasks of a workflow do not run; best answered by the owner that plans it.</summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">Which one.</param>
/// <param name="Task">Only this task, whatever its state; empty for all that are neither ended nor running.</param>
public sealed record ExplainCommand(string Namespace, WorkflowId Id, string Task) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    internal override int OwnerLevel => 0;

    internal static WireForm<ExplainCommand> Form => CommandForm.Of<ExplainCommand>(
        1,
        static (ref to, explain) => to.Write(explain.Task),
        static (ref from, space, id) => new(space, id, from.ReadText()));
}

/// <summary>Why tasks do not run, as one owner knows it at one moment.</summary>
/// <param name="Id">Whose.</param>
/// <param name="State">Where the workflow stands.</param>
/// <param name="AnsweredBy">The owner that says so.</param>
/// <param name="Planner">Who plans it, as that owner sees it; none where nobody does.</param>
/// <param name="Tasks">At most <see cref="TasksMax"/>.</param>
/// <param name="More">How many more there are.</param>
public sealed record Explained(
    WorkflowId Id, WorkflowState State, NodeId AnsweredBy, NodeId Planner, IReadOnlyList<TaskExplanation> Tasks, int More) : Reply
{
    /// <summary>Most of <see cref="Tasks"/>.</summary>
    public const int TasksMax = 1_000;

    internal static WireForm<Explained> Form => new(
        7,
        static (ref to, reply, level) =>
        {
            to.WriteIdFields(reply.Id);
            to.Write((byte)reply.State);
            to.Write(reply.AnsweredBy.Value);
            to.Write(reply.Planner.Value);
            TaskExplanation.Form.WriteList(ref to, reply.Tasks, level);
            to.Write(reply.More);
        },
        static (ref from) => new(
            from.ReadIdFields(), (WorkflowState)from.ReadByte(), from.ReadNode(), from.ReadNode(),
            from.ReadList(TaskExplanation.Form.Read, TasksMax), from.ReadInt32()));
}

/// <summary>Why one task does not run.</summary>
/// <param name="Task">Its name.</param>
/// <param name="State">Where it stands.</param>
/// <param name="Reason">The kind of reason.</param>
/// <param name="Text">The same in words, with what is not known where that matters.</param>
/// <param name="SinceUnixMs">Since when; 0 where that is not known.</param>
/// <param name="UntilUnixMs">Until when at least; 0 where that is not known.</param>
public sealed record TaskExplanation(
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
            RunBrief.Level,
            static task => task.Event.Length > 0,
            static (ref to, task) => to.Write(task.Event),
            static (ref from, task) => task with { Event = from.ReadText() });

    /// <summary>The event that it waits for. It is empty for any other reason.</summary>
    internal string Event { get; init; } = "";
}

/// <summary>Kinds of reasons for which a task does not run.</summary>
public enum WaitReason : byte
{
    /// <summary>Nothing that the answering owner knows of holds it back.</summary>
    Nothing = 1,

    /// <summary>Others have to succeed first.</summary>
    Dependencies = 2,

    /// <summary>It waits in the queue of an executor.</summary>
    Slot = 3,

    /// <summary>No member can run its tool now.</summary>
    NoMember = 4,

    /// <summary>It failed, and is tried again later.</summary>
    Retry = 5,

    /// <summary>Too few of its voters are in reach, or they refused.</summary>
    Majority = 6,

    /// <summary>Its claim is not yet on most home owners' disks.</summary>
    Disks = 7,

    /// <summary>It was given to an executor that has not said yet that it runs it.</summary>
    Dispatched = 8,

    /// <summary>It runs.</summary>
    Running = 9,

    /// <summary>It has ended.</summary>
    Ended = 10,

    /// <summary>Its workflow is being cancelled.</summary>
    Cancelling = 11,

    /// <summary>Only the planner knows, and it is not who answers.</summary>
    Planner = 12,

    /// <summary>The planner itself is not ready yet.</summary>
    NotReady = 13,

    /// <summary>A concurrency key, a rate or the limit of its workflow holds it back.</summary>
    Limit = 14,

    /// <summary>It waits for an event or a time.</summary>
    Event = 15,

    /// <summary>It waits for its child.</summary>
    Child = 16,

    /// <summary>Its workflow is paused.</summary>
    Paused = 17,

    /// <summary>A circuit breaker is open.</summary>
    Breaker = 18,
}
