using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Cancels a schedule's run because a later occurrence is due. Unlike a user's cancellation, it takes effect only after a quorum check.
/// Until then the reply is <c>Operated</c>, and the schedule repeats the command.
/// </summary>
internal sealed record CancelOverlapCommand(string Namespace, WorkflowId Id, long OccurrenceMs) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => false;

    internal static WireForm<CancelOverlapCommand> Form => CommandForm.Of<CancelOverlapCommand>(
        1,
        static (ref to, cancel) => to.Write(cancel.OccurrenceMs),
        static (ref from, ns, id) => new(ns, id, from.ReadInt64()));
}
