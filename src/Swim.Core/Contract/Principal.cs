using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>The caller of a command, as authenticated by the node that received the command.</summary>
/// <param name="Name">The caller's display name. It is empty if no authentication was required.</param>
/// <param name="GrantsText">The caller's permissions, in the text format of <see cref="Primitives.Grants"/>.</param>
internal sealed record Principal(string Name, string GrantsText)
{
    private const int TextBytesMax = 1_024;

    /// <summary>The permissions that the caller had at the time of the command.</summary>
    public Grants Grants => Grants.Of(GrantsText);

    internal void Write(ref MessagePackWriter writer) => writer.WriteTexts([Name, GrantsText]);

    internal static Principal Read(ref MessagePackReader reader) =>
        reader.ReadFields(2, static (ref from) => new Principal(from.ReadText(TextBytesMax), from.ReadText(TextBytesMax)));
}

/// <summary>
/// Revokes the access token with the given ID, so that every member rejects it from now on. The reply is <c>TokenRevoked</c>.
/// </summary>
internal sealed record RevokeTokenCommand(ulong Token) : SystemCommand
{
    internal override bool IsRead => false;

    internal static WireForm<RevokeTokenCommand> Form => CommandForm.Of<RevokeTokenCommand>(
        1,
        static (ref to, revoke) => to.Write(revoke.Token),
        static (ref from, _, _) => new(from.ReadUInt64()));
}

/// <summary>The reply to a <c>RevokeTokenCommand</c>. <paramref name="Acked"/> says how durable the revocation is.</summary>
internal sealed record TokenRevoked(AckLevel Acked) : Reply
{
    internal static WireForm<TokenRevoked> Form => new(
        1,
        static (ref to, reply) => to.Write((byte)reply.Acked),
        static (ref from) => new((AckLevel)from.ReadByte()));
}
