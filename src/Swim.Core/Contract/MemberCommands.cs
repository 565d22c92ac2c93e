using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Removes a member from the hash ring permanently, so that its buckets get other owners. The reply is <c>MemberRemoved</c>.
/// </summary>
/// <param name="Node">The member to remove. The node that serves the command must consider it dead, or know that it has left.</param>
/// <param name="Force">True to remove the member even if a majority of the members is unreachable.</param>
internal sealed record RemoveMemberCommand(NodeId Node, bool Force) : SystemCommand
{
    internal override bool IsRead => false;

    internal static WireForm<RemoveMemberCommand> Form => CommandForm.Of<RemoveMemberCommand>(
        2,
        static (ref to, remove) =>
        {
            to.Write(remove.Node.Value);
            to.Write(remove.Force);
        },
        static (ref from, _, _) => new(from.ReadNode(), from.ReadBoolean()));
}

/// <summary>
/// Raises the cluster's language level, which every member must support from then on. It is sent for <c>swim level raise</c> and by
/// <c>LevelRaiser</c>, and never on behalf of a feature. The reply is <c>LevelAccepted</c>.
/// </summary>
/// <param name="Level">The new level, which is at least 1.</param>
internal sealed record RaiseLevelCommand(int Level) : SystemCommand
{
    internal override bool IsRead => false;

    internal static WireForm<RaiseLevelCommand> Form => CommandForm.Of<RaiseLevelCommand>(
        1,
        static (ref to, raise) => to.Write(raise.Level),
        static (ref from, _, _) =>
            new(from.ReadInt32() is > 0 and var level ? level : throw new MessagePackSerializationException("No language level.")));
}

/// <summary>The reply to a <c>RemoveMemberCommand</c>, which confirms the removal.</summary>
/// <param name="Node">The removed member.</param>
/// <param name="Epoch">The last epoch (start number) of the member that the removal covers.</param>
/// <param name="Existing">True if the member had already been removed.</param>
/// <param name="Acked">How durable the removal is.</param>
/// <param name="Reachable">The number of members that were reachable.</param>
/// <param name="Members">The number of members on the ring, including the removed one.</param>
internal sealed record MemberRemoved(NodeId Node, ulong Epoch, bool Existing, AckLevel Acked, int Reachable, int Members) : Reply
{
    internal static WireForm<MemberRemoved> Form => new(
        6,
        static (ref to, reply) =>
        {
            to.Write(reply.Node.Value);
            to.Write(reply.Epoch);
            to.Write(reply.Existing);
            to.Write((byte)reply.Acked);
            to.Write(reply.Reachable);
            to.Write(reply.Members);
        },
        static (ref from) =>
            new(from.ReadNode(), from.ReadUInt64(), from.ReadBoolean(), (AckLevel)from.ReadByte(), from.ReadInt32(), from.ReadInt32()));
}

/// <summary>The reply to a <c>RaiseLevelCommand</c>, which confirms that the cluster uses the level.</summary>
/// <param name="Level">The requested level.</param>
/// <param name="Acked">How durable the change is.</param>
internal sealed record LevelAccepted(int Level, AckLevel Acked) : Reply
{
    internal static WireForm<LevelAccepted> Form => new(
        2,
        static (ref to, reply) =>
        {
            to.Write(reply.Level);
            to.Write((byte)reply.Acked);
        },
        static (ref from) => new(from.ReadInt32(), (AckLevel)from.ReadByte()));
}
