using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Ask for the end of a workflow.</summary>
public sealed record CancelCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => false;

    internal override int OwnerLevel => 0;

    internal static WireForm<CancelCommand> Form => CommandForm.Of<CancelCommand>(
        0,
        static (ref _, _) => { },
        static (ref _, space, id) => new(space, id));
}

/// <summary>The wish to cancel is stored; <paramref name="State"/> is the state then.</summary>
public sealed record CancelAccepted(WorkflowState State) : Reply
{
    internal static WireForm<CancelAccepted> Form => new(
        1,
        static (ref to, reply) => to.Write((byte)reply.State),
        static (ref from) => new((WorkflowState)from.ReadByte()));
}
