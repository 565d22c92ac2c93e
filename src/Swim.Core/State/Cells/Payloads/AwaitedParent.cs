using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Cells;

/// <summary>
/// What a continuation has last seen of the workflow that it waits for. That is its parent, or whatever has superseded the parent.
/// </summary>
internal sealed record AwaitedParent(WorkflowId Id, ParentState State)
{
    public static AwaitedParent Read(ref MessagePackReader reader)
    {
        CellPayloads.Expect(reader.ReadArrayHeader() >= 2);
        return new AwaitedParent(reader.ReadId(), reader.ReadOneOf(ParentState.Open, ParentState.Unknown));
    }

    public byte[] Encode() => CellPayloads.Write((ref writer) =>
    {
        writer.WriteArrayHeader(2);
        writer.WriteId(Id);
        writer.Write((byte)State);
    });
}

/// <summary>Why a continuation has not started.</summary>
internal enum ParentState : byte
{
    Open = 0,

    /// <summary>The parent has failed, and may still be retried by hand.</summary>
    Failed = 1,

    Cancelled = 2,

    /// <summary>The parent has failed and was deleted.</summary>
    FailedForGood = 3,

    /// <summary>No owner has the parent.</summary>
    Unknown = 4,
}
