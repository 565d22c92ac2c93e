namespace Swim.Core.Membership;

/// <summary>The amount of membership traffic for one kind of message, in one direction.</summary>
/// <param name="Kind">The kind of message.</param>
/// <param name="Packets">The number of packets.</param>
/// <param name="Bytes">The total size of the packets, including the overhead of encryption.</param>
internal sealed record PacketCount(SwimMessageKind Kind, long Packets, long Bytes);

/// <summary>
/// Counts sent or received membership packets by the kind of their message, for metrics. Packets that can't be decoded aren't included. An
/// instance must be used by one thread only.
/// </summary>
internal sealed class PacketCounts
{
    private readonly long[] _packets = new long[Enum.GetValues<SwimMessageKind>().Length];
    private readonly long[] _bytes = new long[Enum.GetValues<SwimMessageKind>().Length];

    /// <summary>Returns a copy of the counts, in the order of <see cref="SwimMessageKind"/>.</summary>
    public IReadOnlyList<PacketCount> Snapshot() =>
        [.. Enum.GetValues<SwimMessageKind>().Select(kind => new PacketCount(kind, _packets[(int)kind], _bytes[(int)kind]))];

    internal void Count(SwimMessageKind kind, int bytes)
    {
        _packets[(int)kind]++;
        _bytes[(int)kind] += bytes;
    }
}
