using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Cancels the workflows with a job key that were submitted before this call, including submissions that arrive later. The reply is
/// <see cref="Operated"/>, whose task list contains the IDs of the cancelled workflows.
/// </summary>
internal sealed record CancelKeyCommand(string Namespace, string Key, CallId Call) : KeyCommand(Namespace, Key)
{
    /// <inheritdoc cref="SubmitCommand.IsNewCall"/>
    public bool IsNewCall { get; init; }

    internal override bool IsRead => false;

    // The encoding with which the command is forwarded to an owner. The number is the count of fields.
    internal static WireForm<CancelKeyCommand> Form => CommandForm.Of<CancelKeyCommand>(
        3,
        static (ref to, cancel) =>
        {
            to.Write(cancel.Key);
            cancel.Call.Write(ref to);
            to.Write(cancel.IsNewCall);
        },
        static (ref from, ns, _) => new(ns, from.ReadText(1_024), CallId.Read(ref from)) { IsNewCall = from.ReadBoolean() });
}
