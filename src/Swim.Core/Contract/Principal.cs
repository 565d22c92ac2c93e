using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>Who gave a command, as the node that took it has verified.</summary>
/// <param name="Name">For people; empty where nobody had to prove anything.</param>
/// <param name="GrantsText">As <see cref="Primitives.Grants"/> writes them.</param>
public sealed record Principal(string Name, string GrantsText)
{
    /// <summary>
    /// Nodes from this language level on read the messages that name one. The cluster's level does not rise for it: older nodes are
    /// sent those messages without, and keep the cells unread.
    /// </summary>
    public const int Level = 2;

    private const int TextBytesMax = 1_024;

    /// <summary>What it was allowed at that time.</summary>
    public Grants Grants => Grants.Of(GrantsText);

    internal void Write(ref MessagePackWriter writer) => writer.WriteTexts([Name, GrantsText]);

    internal static Principal Read(ref MessagePackReader reader) =>
        reader.ReadFields(2, static (ref from) => new Principal(from.ReadText(TextBytesMax), from.ReadText(TextBytesMax)));
}

/// <summary>Refuse the token with that ID from now on, on every member.</summary>
public sealed record RevokeTokenCommand(ulong Token) : SystemCommand
{
    internal override bool IsRead => false;

    internal override int OwnerLevel => 0;

    internal static WireForm<RevokeTokenCommand> Form => CommandForm.Of<RevokeTokenCommand>(
        1,
        static (ref to, revoke) => to.Write(revoke.Token),
        static (ref from, _, _) => new(from.ReadUInt64()));
}

/// <summary>A token is revoked; <paramref name="Acked"/> says how durable that is.</summary>
public sealed record TokenRevoked(AckLevel Acked) : Reply
{
    internal static WireForm<TokenRevoked> Form => new(
        1,
        static (ref to, reply) => to.Write((byte)reply.Acked),
        static (ref from) => new((AckLevel)from.ReadByte()));
}
