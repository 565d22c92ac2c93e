using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Asks whether a job key was cancelled after a call. The owner of a continuation sends it from level 7, because the key's records are in
/// another bucket. The reply is <see cref="Operated"/>, with a count of 1 if the key was cancelled.
/// </summary>
internal sealed record CheckKeyCancelledCommand(string Namespace, string Key, CallId Call) : KeyCommand(Namespace, Key)
{
    internal override bool IsRead => true;

    internal static WireForm<CheckKeyCancelledCommand> Form => CommandForm.Of<CheckKeyCancelledCommand>(
        2,
        static (ref to, check) =>
        {
            to.Write(check.Key);
            check.Call.Write(ref to);
        },
        static (ref from, ns, _) => new(ns, from.ReadText(1_024), CallId.Read(ref from)));
}
