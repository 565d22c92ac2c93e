using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// The payload of a cell that records which workflow a continuation (a job that starts after another workflow, its parent) waits for, and
/// the last state that it has seen of that workflow. The workflow is the parent itself, or the one that has superseded the parent.
/// </summary>
internal sealed record AwaitedParent(WorkflowId Id, ParentState State)
{
    public static AwaitedParent Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 2);
        // `ReadOneOf` takes the lowest and the highest valid value.
        return new AwaitedParent(reader.ReadId(), reader.ReadOneOf(ParentState.Open, ParentState.Unknown));
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.WriteId(Id);
        writer.Write((byte)State);
    });
}

/// <summary>The state of the parent, which explains why a continuation hasn't started.</summary>
internal enum ParentState : byte
{
    /// <summary>The parent hasn't finished.</summary>
    Open = 0,

    /// <summary>The parent has failed, and can still be retried manually.</summary>
    Failed = 1,

    Cancelled = 2,

    /// <summary>The parent has failed and has been deleted.</summary>
    FailedForGood = 3,

    /// <summary>No owner has the parent.</summary>
    Unknown = 4,
}
