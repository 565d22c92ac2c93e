using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Take a member off the ring for good.</summary>
/// <param name="Node">Which: Dead or Left, as who serves this sees it.</param>
/// <param name="Force">Also where most members cannot be reached.</param>
public sealed record RemoveMemberCommand(NodeId Node, bool Force) : SystemCommand
{
    internal override bool IsRead => false;

    internal override int OwnerLevel => 0;

    internal static WireForm<RemoveMemberCommand> Form => CommandForm.Of<RemoveMemberCommand>(
        2,
        static (ref to, remove) =>
        {
            to.Write(remove.Node.Value);
            to.Write(remove.Force);
        },
        static (ref from, _, _) => new(from.ReadNode(), from.ReadBoolean()));
}

/// <summary>From now on the cluster uses that language level. Given by a node before the first command that needs it.</summary>
/// <param name="Level">At least 1.</param>
public sealed record RaiseLevelCommand(int Level) : SystemCommand
{
    internal override bool IsRead => false;

    internal override int OwnerLevel => 0;

    internal override int ClusterLevel => Level;

    internal static WireForm<RaiseLevelCommand> Form => CommandForm.Of<RaiseLevelCommand>(
        1,
        static (ref to, raise) => to.Write(raise.Level),
        static (ref from, _, _) =>
            new(from.ReadInt32() is > 0 and var level ? level : throw new MessagePackSerializationException("No language level.")));
}

/// <summary>A member is removed.</summary>
/// <param name="Node">Which.</param>
/// <param name="Epoch">Up to which of its boot counters.</param>
/// <param name="Existing">True when it was before.</param>
/// <param name="Acked">How durable that is.</param>
/// <param name="Reachable">How many members could be reached.</param>
/// <param name="Members">Of how many on the ring, the removed one among them.</param>
public sealed record MemberRemoved(NodeId Node, ulong Epoch, bool Existing, AckLevel Acked, int Reachable, int Members) : Reply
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

/// <summary>The cluster uses that language level.</summary>
/// <param name="Level">As asked for.</param>
/// <param name="Acked">How durable that is.</param>
public sealed record LevelAccepted(int Level, AckLevel Acked) : Reply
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
