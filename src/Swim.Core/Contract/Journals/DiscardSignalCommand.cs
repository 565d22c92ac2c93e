using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Discards a signal that a workflow method has not received, or whose handler has blocked or failed the run. The reply is
/// <see cref="Operated"/>.
/// </summary>
internal sealed record DiscardSignalCommand(string Namespace, WorkflowId Id, string Name, string EventId) : WorkflowCommand(Namespace, Id)
{
    public static WireForm<DiscardSignalCommand> Form => CommandForm.Of<DiscardSignalCommand>(
        2,
        static (ref to, command) => SignalId.Write(ref to, (command.Name, command.EventId)),
        static (ref from, ns, id) => new(ns, id, from.ReadText(), from.ReadText()));

    internal override bool IsRead => false;
}
