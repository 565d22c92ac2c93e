using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Looks up the workflow that has an idempotency key. The reply is <see cref="Found"/>.</summary>
internal sealed record FindCommand(string Namespace, string Key) : KeyCommand(Namespace, Key)
{
    internal override bool IsRead => true;

    internal static WireForm<FindCommand> Form => CommandForm.Of<FindCommand>(
        1, static (ref to, find) => to.Write(find.Key), static (ref from, ns, _) => new(ns, from.ReadText(1_024)));
}

/// <summary>The reply to a <c>FindCommand</c>: the ID of the workflow that has the key.</summary>
internal sealed record Found(WorkflowId Id) : Reply
{
    internal static WireForm<Found> Form =>
        new(2, static (ref to, found) => to.WriteIdFields(found.Id), static (ref from) => new(from.ReadIdFields()));
}

/// <summary>
/// Reads the input of a workflow, or the arguments of an attempt of one of its tasks. The reply is <see cref="InputShown"/>.
/// </summary>
/// <param name="Namespace">The namespace to which the workflow was submitted.</param>
/// <param name="Id">The workflow's ID.</param>
/// <param name="Task">The task's name, or an empty string to read the workflow's input.</param>
/// <param name="Attempt">The attempt number within the task's generation, starting at 1, or 0 for the latest attempt.</param>
internal sealed record InputCommand(string Namespace, WorkflowId Id, string Task, int Attempt) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    /// <summary>
    /// If not null, the command asks only for what is needed to mask the task with this name, or the workflow if the name is empty. The
    /// reply then has the sensitive paths as a header. Its input has the values that they may match, or is empty if those are unknown.
    /// </summary>
    internal string? MaskedTask { get; init; }

    internal static WireForm<InputCommand> Form => CommandForm.Of<InputCommand>(
        2,
        static (ref to, command) =>
        {
            to.Write(command.Task);
            to.Write(command.Attempt);
        },
        static (ref from, ns, id) => new(ns, id, from.ReadText(), from.ReadIndex()))
        .Then(
            static command => command.MaskedTask is not null,
            static (ref to, command) => to.Write(command.MaskedTask),
            static (ref from, command) => command with { MaskedTask = from.ReadText() });
}

/// <summary>The reply to an <c>InputCommand</c>. All values are JSON, and values that weren't requested are empty.</summary>
/// <param name="Input">The workflow's input.</param>
/// <param name="Definition">The workflow's definition.</param>
/// <param name="Arguments">The attempt's arguments, in which each secret appears only by name.</param>
/// <param name="Attempt">The attempt number, or 0 if no attempt has started.</param>
internal sealed record InputShown(ReadOnlyMemory<byte> Input, ReadOnlyMemory<byte> Definition, ReadOnlyMemory<byte> Arguments, int Attempt)
    : Reply
{
    /// <summary>The headers of the top-level workflow, as in <see cref="SubmissionOptions.Headers"/>.</summary>
    internal ReadOnlyMemory<byte> Headers { get; init; }

    /// <summary>The task's latest checkpoint, if its handler has made it public.</summary>
    internal ReadOnlyMemory<byte> Checkpoint { get; init; }

    internal static WireForm<InputShown> Form => new WireForm<InputShown>(
        4,
        static (ref to, shown) =>
        {
            to.Write(shown.Input.Span);
            to.Write(shown.Definition.Span);
            to.Write(shown.Arguments.Span);
            to.Write(shown.Attempt);
        },
        static (ref from) => new(
            from.ReadBinary(WorkflowLimits.DefinitionBytesMax), from.ReadBinary(WorkflowLimits.DefinitionBytesMax),
            from.ReadBinary(WorkflowLimits.DefinitionBytesMax), from.ReadIndex()))
        .Then(
            static shown => !shown.Headers.IsEmpty,
            static (ref to, shown) => to.Write(shown.Headers.Span),
            static (ref from, shown) => shown with { Headers = from.ReadBinary(SubmissionOptions.HeaderJsonBytesMax) })
        .Then(
            static shown => !shown.Checkpoint.IsEmpty,
            static (ref to, shown) => to.Write(shown.Checkpoint.Span),
            static (ref from, shown) => shown with { Checkpoint = from.ReadBinary(WorkflowLimits.DefinitionBytesMax) });
}
