using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Asks whether a workflow that a submission names as its sender is running. A full node sends it if it doesn't store that workflow, from
/// level 7. The reply is <c>Found</c> or a rejection.
/// </summary>
internal sealed record CheckSenderCommand(string Namespace, WorkflowId Id) : WorkflowCommand(Namespace, Id)
{
    internal override bool IsRead => true;

    internal static WireForm<CheckSenderCommand> Form =>
        CommandForm.Of<CheckSenderCommand>(0, static (ref _, _) => { }, static (ref _, ns, id) => new(ns, id));
}
