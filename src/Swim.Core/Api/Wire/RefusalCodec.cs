using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Api.Wire;

/// <summary>
/// Encodes a rejection (<c>Refused</c>) for replies between nodes. Each <c>Then</c> adds a field that is only sent to nodes of that
/// language level or higher.
/// </summary>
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
        static (ref from) => WithOldHolder(new((RefusalReason)from.ReadByte(), from.ReadText(), from.ReadText())))
        .Then(
            Scheduling.Level,
            static refusal => refusal.RetryAfter > TimeSpan.Zero,
            static (ref to, refusal) => to.Write(Math.Max(0, refusal.RetryAfter.Ticks)),
            static (ref from, refusal) => refusal with { RetryAfter = new TimeSpan(from.ReadCount()) })
        .Then(
            LanguageLevel.SkipsFields,
            static refusal => refusal.Holder is not null,
            static (ref to, refusal) => to.WriteId(refusal.Holder ?? default),
            static (ref from, refusal) => refusal with { Holder = from.ReadId().OrNull() })
        .Then(
            JobTerms.Level,
            static refusal => refusal.Call is not null,
            static (ref to, refusal) => (refusal.Call ?? default).Write(ref to),
            static (ref from, refusal) => refusal with { Call = CallId.Read(ref from) is { UnixUs: > 0 } call ? call : null })
        .Then(
            LanguageLevel.OfJobControl,
            static refusal => refusal.Successor is not null,
            static (ref to, refusal) => to.WriteId(refusal.Successor ?? default),
            static (ref from, refusal) => refusal with { Successor = from.ReadId().OrNull() });

    // Older nodes name the key's holder only in the message text. The field, if it is present, overrides this value.
    private static Refused WithOldHolder(Refused refusal) => refusal with { Holder = OldTexts.HolderIn(refusal) };
}
