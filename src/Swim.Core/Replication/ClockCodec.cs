using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Replication;

/// <summary>Defines the wire format of the messages that <c>ClockMonitor</c> uses to compare clocks.</summary>
internal static class ClockCodec
{
    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.ClockAsk, new WireForm<ClockAsk>(
            1,
            static (ref to, request) => to.Write(request.AskedTicks),
            static (ref from) => new(from.ReadInt64())));

        table.Add(MessageType.ClockTell, new WireForm<ClockTell>(
            3,
            static (ref to, response) =>
            {
                to.Write(response.AskedTicks);
                to.Write(response.WallMs);
                to.Write(response.IsRight);
            },
            static (ref from) => new(from.ReadInt64(), ReadMs(ref from), from.ReadBoolean()))
            .Then(
                static response => response.StepMs != 0,
                static (ref to, response) => to.Write(response.StepMs),
                static (ref from, response) => response with { StepMs = ReadMs(ref from) })
            .Then(
                static response => response.AwaitedSurvivors.Count > 0,
                static (ref to, response) => to.WriteList(response.AwaitedSurvivors, static (ref inner, node) => inner.Write(node.Value)),
                static (ref from, response) => response with { AwaitedSurvivors = from.ReadList(static (ref inner) => inner.ReadNode()) }));

        // A full disk is encoded as a clock that is off by one millisecond.
        table.Add(MessageType.ClockOff, new WireForm<ClockOff>(
            1,
            static (ref to, off) => to.Write(off is { ByMs: 0, IsDiskFull: true } ? ClockOff.StandsStill : off.ByMs),
            static (ref from) => ReadMs(ref from) is var ms && ms == ClockOff.StandsStill ? new(0) { IsDiskFull = true } : new(ms)));

        table.Add(MessageType.ClockAhead, new WireForm<ClockAhead>(
            1,
            static (ref to, ahead) => to.Write(ahead.AheadMs),
            static (ref from) => new(ReadMs(ref from))));
    }

    // The limit is far beyond any real time, and it keeps the sum of two values from overflowing.
    private static long ReadMs(ref MessagePackReader reader) => reader.ReadInt64() is > -(1L << 50) and < 1L << 50 and var ms
        ? ms
        : throw new MessagePackSerializationException("A time is out of range.");
}
