using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>Say which workflow has an idempotency key. Answered with <see cref="Found"/>.</summary>
public sealed record FindCommand(string Namespace, string Key) : BucketCommand
{
    internal const int Level = 3;

    internal override bool IsRead => true;

    internal override int OwnerLevel => Level;

    /// <summary>The first half of the ID of every workflow with this key.</summary>
    internal ulong Place => WorkflowId.PlaceOf(Namespace, Key);

    internal override int Bucket => Buckets.BucketOf(Place);

    internal override (string Namespace, WorkflowId Id) Subject => (Namespace, default);

    internal static WireForm<FindCommand> Form => CommandForm.Of<FindCommand>(
        1, static (ref to, find) => to.Write(find.Key), static (ref from, space, _) => new(space, from.ReadText(1_024)));
}

/// <summary>The workflow that has a key.</summary>
public sealed record Found(WorkflowId Id) : Reply
{
    internal static WireForm<Found> Form =>
        new(2, static (ref to, found) => to.WriteIdFields(found.Id), static (ref from) => new(from.ReadIdFields()));
}

/// <summary>Show what a workflow, or an attempt of one of its tasks, was given. Answered with <see cref="InputShown"/>.</summary>
/// <param name="Namespace">Must be the one the workflow was submitted to.</param>
/// <param name="Id">Which workflow.</param>
/// <param name="Task">The task's name; empty for the workflow.</param>
/// <param name="Attempt">From 1, within the task's generation; 0 for the latest.</param>
public sealed record InputCommand(string Namespace, WorkflowId Id, string Task, int Attempt) : WorkflowCommand(Namespace, Id)
{
    internal const int Level = 3;

    internal override bool IsRead => true;

    internal override int OwnerLevel => Level;

    internal static WireForm<InputCommand> Form => CommandForm.Of<InputCommand>(
        2,
        static (ref to, command) =>
        {
            to.Write(command.Task);
            to.Write(command.Attempt);
        },
        static (ref from, space, id) => new(space, id, from.ReadText(), from.ReadIndex()));
}

/// <summary>What a workflow or an attempt was given, as canonical JSON. What was not asked for is empty.</summary>
/// <param name="Input">Of the workflow.</param>
/// <param name="Definition">Of the workflow.</param>
/// <param name="Arguments">Of the attempt, with each secret as its name.</param>
/// <param name="Attempt">Which attempt; 0 where none has begun.</param>
public sealed record InputShown(ReadOnlyMemory<byte> Input, ReadOnlyMemory<byte> Definition, ReadOnlyMemory<byte> Arguments, int Attempt)
    : Reply
{
    /// <summary>The headers of the top-level workflow, as in <see cref="JobTerms.Headers"/>.</summary>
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
            JobTerms.Level,
            static shown => !shown.Headers.IsEmpty,
            static (ref to, shown) => to.Write(shown.Headers.Span),
            static (ref from, shown) => shown with { Headers = from.ReadBinary(JobTerms.HeaderJsonBytesMax) })
        .Then(
            LanguageLevel.OfJobControl,
            static shown => !shown.Checkpoint.IsEmpty,
            static (ref to, shown) => to.Write(shown.Checkpoint.Span),
            static (ref from, shown) => shown with { Checkpoint = from.ReadBinary(WorkflowLimits.DefinitionBytesMax) });
}
