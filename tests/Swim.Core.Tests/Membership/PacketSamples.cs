using Swim.Core.Membership;
using Swim.Core.Primitives;

namespace Swim.Core.Tests.Membership;

/// <summary>What membership sends, as it was in the first release: a packet of each kind and both halves of a push-pull.</summary>
internal static class PacketSamples
{
    private static readonly MemberMeta Plain = new("n1", "10.0.0.1", 7400, 7401, 7402, "z", 16) { Capabilities = "http shell" };

    private static readonly MemberRecord Own = new(new NodeId(7), 3, 1, MemberState.Alive, Plain);

    private static readonly MemberRecord Other = new(new NodeId(8), 2, 5, MemberState.Suspect, Plain with
    {
        IsDraining = true,
        IsLeaving = true,
        StateSince = 2,
        Tags = "a=1,b=2",
        Weight = 3,
    });

    public static IEnumerable<byte[]> All()
    {
        var (codec, first) = (new SwimCodec(77), new SwimMessage(SwimMessageKind.Ping, Own.Id, 9, Other.Id, 11) { Ring = 13 });
        for (var kind = SwimMessageKind.Ping; kind <= SwimMessageKind.Recusal; kind++)
            yield return codec.Encode(first with { Kind = kind }, [Own.Bytes, RecordCodec.Encode(Other, [Own.Id])]);
        var ack = first with { Kind = SwimMessageKind.Ack, Ring = 0, Coordinate = new byte[] { 1, 2, 3 } };
        yield return codec.Encode(ack, [RecordCodec.EncodeShort(Other, [])]);
        foreach (byte round in new byte[] { 1, 2 })
            yield return new PushPullCodec(77, 10)
                .Encode(new PushPullHead(Own.Id, 5, round, 11) { Groups = new byte[] { 1 } }, Own, [Other]);
    }
}
