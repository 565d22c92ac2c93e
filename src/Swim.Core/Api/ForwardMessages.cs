using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>
/// A message that forwards a command to an owner of its bucket. The owner replies with a <c>ForwardAnswer</c> that has the same request
/// number.
/// </summary>
internal sealed record Forward(long Request, Command Command) : PeerMessage
{
    /// <summary>The lowest request number.</summary>
    public const long FirstNumber = 1L << 62;

    internal override bool JoinsTurn => true;

    /// <summary>
    /// Returns a request number that includes the node's epoch (its start counter). A late reply to an earlier process then matches no
    /// request.
    /// </summary>
    internal static long NumberOf(ulong epoch, long count) => FirstNumber + ((long)(ushort)epoch << 44) + count;
}

/// <summary>The owner's reply to a <see cref="Forward"/> message.</summary>
internal sealed record ForwardAnswer(long Request, Reply Reply) : PeerMessage
{
    internal override bool JoinsTurn => true;
}

/// <summary>
/// Reports that an owner is still searching its history files for its part of a list, so that the requesting node doesn't try another
/// owner.
/// </summary>
internal sealed record ListUnderWay(long Request) : PeerMessage
{
    internal static WireForm<ListUnderWay> Form =>
        new(1, static (ref to, message) => to.Write(message.Request), static (ref from) => new(from.ReadInt64()));
}
