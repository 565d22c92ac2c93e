using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Replication;

/// <summary>The bytes of the messages about clocks.</summary>
internal static class ClockCodec
{
    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.ClockAsk, new WireForm<ClockAsk>(
            1,
            static (ref to, ask) => to.Write(ask.AskedTicks),
            static (ref from) => new(from.ReadInt64())));

        table.Add(MessageType.ClockTell, new WireForm<ClockTell>(
            3,
            static (ref to, tell) =>
            {
                to.Write(tell.AskedTicks);
                to.Write(tell.WallMs);
                to.Write(tell.IsRight);
            },
            static (ref from) => new(from.ReadInt64(), ReadMs(ref from), from.ReadBoolean()))
            .Then(
                LanguageLevel.OfLongOperation,
                static tell => tell.StepMs != 0,
                static (ref to, tell) => to.Write(tell.StepMs),
                static (ref from, tell) => tell with { StepMs = ReadMs(ref from) }));

        // Every release takes a clock that is off by one millisecond for a full disk.
        table.Add(MessageType.ClockOff, new WireForm<ClockOff>(
            1,
            static (ref to, off) => to.Write(off is { ByMs: 0, IsDiskFull: true } ? ClockOff.StandsStill : off.ByMs),
            static (ref from) => ReadMs(ref from) is var ms && ms == ClockOff.StandsStill ? new(0) { IsDiskFull = true } : new(ms)));

        table.Add(MessageType.ClockAhead, new WireForm<ClockAhead>(
            1,
            static (ref to, ahead) => to.Write(ahead.AheadMs),
            static (ref from) => new(ReadMs(ref from))));
    }

    // Far beyond any clock, and sums of two do not overflow.
    private static long ReadMs(ref MessagePackReader reader) => reader.ReadInt64() is > -(1L << 50) and < 1L << 50 and var ms
        ? ms
        : throw new MessagePackSerializationException("A time is out of range.");
}
