using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Requests the cancellation of a workflow. The reply is <c>CancelAccepted</c>.</summary>
internal sealed record CancelCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => false;

    internal static WireForm<CancelCommand> Form => CommandForm.Of<CancelCommand>(
        0,
        static (ref _, _) => { },
        static (ref _, ns, id) => new(ns, id));
}

/// <summary>
/// The reply to a <c>CancelCommand</c>, which confirms that the request is stored. <paramref name="State"/> is the workflow's state at that
/// moment.
/// </summary>
internal sealed record CancelAccepted(WorkflowState State) : Reply
{
    internal static WireForm<CancelAccepted> Form => new(
        1,
        static (ref to, reply) => to.Write((byte)reply.State),
        static (ref from) => new((WorkflowState)from.ReadByte()));
}
