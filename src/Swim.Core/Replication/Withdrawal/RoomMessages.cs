using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>Specifies how much memory and disk space a node has left for new work. Higher values mean more room.</summary>
internal enum Room : byte
{
    /// <summary>The node can't store new work.</summary>
    None,

    /// <summary>The node stores new work, but is about to run out of memory.</summary>
    Scarce,

    /// <summary>The node has enough room to take over from another.</summary>
    Ample,
}

/// <summary>
/// Asks how much room the receiver has, and announces whether the sender has withdrawn. See <see cref="WithdrawalDecider"/>.
/// </summary>
internal sealed record RoomRequest(bool IsWithdrawn) : PeerMessage
{
    public static WireForm<RoomRequest> Form =>
        new(1, static (ref to, request) => to.Write(request.IsWithdrawn), static (ref from) => new(from.ReadBoolean()));
}

/// <summary>Responds to a <see cref="RoomRequest"/> with the sender's room.</summary>
internal sealed record RoomResponse(Room Room) : PeerMessage
{
    public static WireForm<RoomResponse> Form => new WireForm<RoomResponse>(
        1, static (ref to, response) => to.Write((byte)response.Room), static (ref from) => new((Room)from.ReadCount((long)Room.Ample)))
        .Then(
            static response => response.Share is not null,
            static (ref to, response) => WorkSize.Write(ref to, response.Share.GetValueOrDefault()),
            static (ref from, response) => response with { Share = WorkSize.Read(ref from) });

    /// <summary>
    /// The size of the buckets that the sender plans and the receiver owns. It is null unless the receiver has withdrawn, and until the
    /// sender has measured them.
    /// </summary>
    public WorkSize? Share { get; init; }
}

/// <summary>The memory that some workflows take: only the open ones, and all that haven't been archived.</summary>
internal readonly record struct WorkSize(long OpenBytes, long TotalBytes)
{
    public static void Write(ref MessagePackWriter writer, WorkSize size)
    {
        writer.WriteArrayHeader(2);
        writer.Write(size.OpenBytes);
        writer.Write(size.TotalBytes);
    }

    public static WorkSize Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new WorkSize(reader.ReadCount(MemoryShares.Unbounded), reader.ReadCount(MemoryShares.Unbounded));
    }
}

/// <summary>Reports that this node has left its buckets to the other owners for lack of room, or has taken them back.</summary>
internal sealed record WithdrawalChanged(bool IsWithdrawn) : Notice;
