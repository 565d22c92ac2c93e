using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Api.Wire;

/// <summary>The bytes of a refusal.</summary>
internal static class RefusalCodec
{
    public static WireForm<Refused> Form => new WireForm<Refused>(
        3,
        static (ref to, refusal) =>
        {
            to.Write((byte)refusal.Reason);
            to.Write(refusal.Code);
            to.Write(refusal.Message);
        },
        static (ref from) => new((RefusalReason)from.ReadByte(), from.ReadText(), from.ReadText()))
        .Then(
            Scheduling.Level,
            static refusal => refusal.RetryAfter > TimeSpan.Zero,
            static (ref to, refusal) => to.Write(Math.Max(0, refusal.RetryAfter.Ticks)),
            static (ref from, refusal) => refusal with { RetryAfter = new TimeSpan(from.ReadCount()) });
}
