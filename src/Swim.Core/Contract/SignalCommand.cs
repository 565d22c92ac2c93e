using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;

namespace Swim.Core.Contract;

/// <summary>
/// Store an event for a workflow's tree. Answered with <see cref="Submitted"/>, at the workflow's acknowledgement level.
/// </summary>
/// <param name="Namespace">Must be the one it was submitted to.</param>
/// <param name="Id">The workflow, or a child of it.</param>
/// <param name="Name">What waits name.</param>
/// <param name="EventId">The same ID is the same event.</param>
/// <param name="Payload">Canonical JSON.</param>
public sealed record SignalCommand(string Namespace, WorkflowId Id, string Name, string EventId, ReadOnlyMemory<byte> Payload)
    : WorkflowCommand(Namespace, Id)
{
    /// <summary>Bytes of <see cref="Payload"/>.</summary>
    public const int PayloadBytesMax = 32 * 1024;

    internal override bool IsRead => false;

    internal override int OwnerLevel => TaskFlow.Level;

    internal static WireForm<SignalCommand> Form => CommandForm.Of<SignalCommand>(
        3,
        static (ref to, signal) =>
        {
            to.Write(signal.Name);
            to.Write(signal.EventId);
            to.Write(signal.Payload.Span);
        },
        static (ref from, space, id) => new(space, id, from.ReadText(1_024), from.ReadText(1_024), from.ReadBinary(PayloadBytesMax)));
}
