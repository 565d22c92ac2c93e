using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Why a person may have to look at a workflow. What holds for a child holds for those above it.</summary>
[Flags]
public enum Concerns
{
    /// <summary>No reason.</summary>
    None = 0,

    /// <summary>It has failed, as a whole or in part.</summary>
    Failed = 1,

    /// <summary>An undo has used up its attempts.</summary>
    RollbackFailed = 2,

    /// <summary>It waits for an event that is marked as an approval, or has "approv" in its name.</summary>
    Approval = 4,

    /// <summary>A task is ready that no worker or node can run.</summary>
    Unserved = 8,

    /// <summary>A task is ready and nothing has moved for five minutes, or a task is still tried after three attempts.</summary>
    Stuck = 16,

    /// <summary>The code of a workflow method cannot go on, or its history has forked.</summary>
    Blocked = 32,
}

/// <summary>The failure that came first in a workflow.</summary>
/// <param name="Task">Its path through the children.</param>
/// <param name="Tool">Of that task.</param>
/// <param name="Code">Of its error.</param>
/// <param name="Message">The beginning of the error's message.</param>
public sealed record RunFailure(string Task, string Tool, string Code, string Message)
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

/// <summary>A task, by its path, and the event that it waits for.</summary>
public sealed record AwaitedEvent(string Task, string Name)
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
            RunBrief.Level,
            static wait => wait.NeedsApproval != IsApproval(wait.Name),
            static (ref to, wait) => to.Write(wait.NeedsApproval),
            static (ref from, wait) => wait with { NeedsApproval = from.ReadBoolean() })
        .Then(
            LanguageLevel.OfMethods,
            static wait => wait.Receiver is not null,
            static (ref to, wait) => to.WriteId(wait.Receiver ?? default),
            static (ref from, wait) => wait with { Receiver = from.ReadId().OrNull() });

    /// <summary>The child workflow method to which the event has to be sent, or null.</summary>
    internal WorkflowId? Receiver { get; init; }

    /// <summary>True where a person is to send it.</summary>
    internal bool NeedsApproval { get; init; } = IsApproval(Name);

    /// <summary>Any event can approve or reject. Unless its wait is marked, its name is the sign that a person is to send it.</summary>
    public static bool IsApproval(string name) => name.Contains("approv", StringComparison.OrdinalIgnoreCase);
}

/// <summary>An attempt that has failed, and that another will follow.</summary>
internal sealed record FailedAttempt(int Attempt, RunFailure Failure)
{
    public static WireForm<FailedAttempt> Form { get; } = new(
        2,
        static (ref to, failed, level) =>
        {
            to.Write(failed.Attempt);
            RunFailure.Form.Write(ref to, failed.Failure, level);
        },
        static (ref from) => new(from.ReadIndex(), RunFailure.Form.Read(ref from)));
}

/// <summary>How many tasks of a workflow are <see cref="Workflows.AddedTasks"/>, and how many of those have ended.</summary>
internal readonly record struct AddedCount(int Tasks, int Ended)
{
    public static WireForm<AddedCount> Form { get; } = new(
        2,
        static (ref to, added) =>
        {
            to.Write(added.Tasks);
            to.Write(added.Ended);
        },
        static (ref from) => new(from.ReadIndex(), from.ReadIndex()));
}

/// <summary>What a list tells of a workflow only where it is asked to.</summary>
/// <param name="Concerns">All that hold.</param>
/// <param name="Failure">Null unless it has ended with one.</param>
/// <param name="Waits">At most <see cref="WaitsMax"/>, approvals first.</param>
/// <param name="WaitCount">How many tasks wait for an event.</param>
/// <param name="HasUndos">True where it can be rolled back.</param>
public sealed record RunDetails(Concerns Concerns, RunFailure? Failure, IReadOnlyList<AwaitedEvent> Waits, int WaitCount, bool HasUndos)
{
    /// <summary>So that a page of 1,000 workflows stays small.</summary>
    public const int WaitsMax = 5;

    internal const int Level = 3;

    internal AddedCount Added { get; init; }

    /// <summary>It is null unless the workflow is <see cref="RunActivity.Retrying"/>.</summary>
    internal FailedAttempt? Retry { get; init; }

    /// <summary>The cause of <see cref="Concerns.Blocked"/>. Its task is empty unless a child is blocked.</summary>
    internal RunFailure? Block { get; init; }

    internal static WireForm<RunDetails> Form { get; } = new WireForm<RunDetails>(
        5,
        static (ref to, details, level) =>
        {
            to.Write((int)details.Concerns);
            RunFailure.Form.Write(ref to, details.Failure, level);
            AwaitedEvent.Form.WriteList(ref to, details.Waits, level);
            to.Write(details.WaitCount);
            to.Write(details.HasUndos);
        },
        static (ref from) => new(
            (Concerns)from.ReadIndex(), from.ReadOptional(RunFailure.Form.Read), from.ReadList(AwaitedEvent.Form.Read, WaitsMax),
            from.ReadIndex(), from.ReadBoolean()))
        .Then(
            RunBrief.Level,
            static details => details.Added != default,
            static (ref to, details, level) => AddedCount.Form.Write(ref to, details.Added, level),
            static (ref from, details) => details with { Added = AddedCount.Form.Read(ref from) })
        .Then(
            RunBrief.Level,
            static details => details.Retry is not null,
            static (ref to, details, level) => FailedAttempt.Form.Write(ref to, details.Retry, level),
            static (ref from, details) => details with { Retry = from.ReadOptional(FailedAttempt.Form.Read) })
        .Then(
            RunBrief.Level,
            static details => details.Block is not null,
            static (ref to, details, level) => RunFailure.Form.Write(ref to, details.Block, level),
            static (ref from, details) => details with { Block = from.ReadOptional(RunFailure.Form.Read) });
}

/// <summary>Conditions of a list that need language level 3 of all members. One that is empty holds for every workflow.</summary>
/// <param name="Concerns">It has all of these.</param>
/// <param name="NamePart">Its name has this, in any letter case.</param>
/// <param name="FailedTool">Its <see cref="RunFailure"/> has this tool.</param>
/// <param name="FailedCode">And this code.</param>
public sealed record RunFocus(Concerns Concerns, string NamePart = "", string FailedTool = "", string FailedCode = "")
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
