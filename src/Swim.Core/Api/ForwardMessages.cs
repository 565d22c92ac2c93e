using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>A command passed on to an owner.</summary>
public sealed record Forward(long Request, Command Command) : PeerMessage
{
    /// <summary>Requests are numbered from here: owners up to release 0.3 leave past attempts out of their answers to lower ones.</summary>
    public const long FirstThatReadsAttempts = 1L << 62;

    internal override bool JoinsTurn => true;

    /// <summary>Each life of a node has its own numbers: an answer to its last life may still come, and must match no request.</summary>
    internal static long NumberOf(ulong epoch, long count) => FirstThatReadsAttempts + ((long)(ushort)epoch << 44) + count;
}

/// <summary>The owner's answer to <see cref="Forward"/>.</summary>
public sealed record ForwardAnswer(long Request, Reply Reply) : PeerMessage
{
    internal override bool JoinsTurn => true;
}

/// <summary>The owner is searching its history files for this part of a list: the asker is not to try another one.</summary>
public sealed record ListUnderWay(long Request) : PeerMessage
{
    /// <summary>The language level of nodes that read it.</summary>
    public const int Level = 3;

    internal static WireForm<ListUnderWay> Form =>
        new(1, static (ref to, word) => to.Write(word.Request), static (ref from) => new(from.ReadInt64()));
}
