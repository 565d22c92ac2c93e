using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Encodes a rejection (<c>Refused</c>) for replies between nodes.</summary>
internal static class RefusalCodec
{
    public static WireForm<Refused> Form => new WireForm<Refused>(
        3,
        static (ref to, rejection) =>
        {
            to.Write((byte)rejection.Reason);
            to.Write(rejection.Code);
            to.Write(rejection.Message);
        },
        static (ref from) => WithHolderFromText(new((RefusalReason)from.ReadByte(), from.ReadText(), from.ReadText())))
        .Then(
            static rejection => rejection.RetryAfter > TimeSpan.Zero,
            static (ref to, rejection) => to.Write(Math.Max(0, rejection.RetryAfter.Ticks)),
            static (ref from, rejection) => rejection with { RetryAfter = new TimeSpan(from.ReadCount()) })
        .Then(
            static rejection => rejection.Holder is not null,
            static (ref to, rejection) => to.WriteId(rejection.Holder ?? default),
            static (ref from, rejection) => rejection with { Holder = from.ReadId().OrNull() })
        .Then(
            static rejection => rejection.Call is not null,
            static (ref to, rejection) => (rejection.Call ?? default).Write(ref to),
            static (ref from, rejection) => rejection with { Call = CallId.Read(ref from) is { UnixUs: > 0 } call ? call : null })
        .Then(
            static rejection => rejection.Successor is not null,
            static (ref to, rejection) => to.WriteId(rejection.Successor ?? default),
            static (ref from, rejection) => rejection with { Successor = from.ReadId().OrNull() })
        .Then(
            static rejection => rejection.IsKeyUnconfirmed,
            static (ref to, rejection) => to.Write(rejection.IsKeyUnconfirmed),
            static (ref from, rejection) => rejection with { IsKeyUnconfirmed = from.ReadBoolean() });

    // The rejection of a retry names the key's holder only in its text. The field, if it is present, overrides this value.
    private static Refused WithHolderFromText(Refused rejection) =>
        rejection with { Holder = LegacyMessageParser.ParseKeyHolder(rejection) };
}
