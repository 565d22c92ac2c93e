using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>
/// Encodes a forwarded command and its reply for messages between nodes. This class handles the request number and the envelopes, and
/// <see cref="CommandTable"/> has the encoding of each command and reply.
/// </summary>
internal static class ForwardCodec
{
    /// <summary>
    /// The envelope that identifies the user who sent a command, and contains the command itself. Like every command, it starts with a
    /// namespace and an ID, which are empty.
    /// </summary>
    public static WireForm<Command> WithPrincipal => new WireForm<Command>(
        5,
        static (ref to, command) =>
        {
            to.Write("");
            to.WriteIdFields(default);
            command.By!.Write(ref to);
            CommandTable.Commands.Write(ref to, command with { By = null });
        },
        static (ref from) =>
        {
            var (_, _, by) = (from.ReadText(), from.ReadIdFields(), Principal.Read(ref from));
            return CommandTable.Commands.Read(ref from, static type => type != CommandType.WithPrincipal) with { By = by };
        })
        .OnlyIf(static command => command.By is not null);

    /// <summary>The envelope that adds the names of the submitter and the canceller to the view of a workflow.</summary>
    public static WireForm<Shown> ViewWithNames => ViewCodec.WithNames(
        CommandTable.Replies.Write, static (ref from) => (Shown)CommandTable.Replies.Read(ref from, MayHaveNames));

    /// <summary>The envelope that adds <c>RunFacts</c>, such as labels, to the view of a workflow.</summary>
    public static WireForm<Shown> ViewWithFacts => ViewCodec.WithFacts(
        CommandTable.Replies.Write, static (ref from) => (Shown)CommandTable.Replies.Read(ref from, IsPlainView));

    public static void AddTo(WireTable<MessageType, PeerMessage> table)
    {
        table.Add(MessageType.Forward, new WireForm<Forward>(
            2,
            static (ref to, forward) =>
            {
                to.Write(forward.Request);
                CommandTable.Commands.Write(ref to, ListCodec.ToWire(forward.Command));
            },
            static (ref from) => new(from.ReadInt64(), ListCodec.FromWire(CommandTable.Commands.Read(ref from)))));

        table.Add(MessageType.ForwardAnswer, new WireForm<ForwardAnswer>(
            2,
            static (ref to, answer) =>
            {
                to.Write(answer.Request);
                CommandTable.Replies.Write(ref to, ListCodec.ToWire(answer.Reply));
            },
            static (ref from) => new(from.ReadInt64(), ListCodec.FromWire(CommandTable.Replies.Read(ref from)))));
    }

    private static bool IsPlainView(ReplyType type) => type is ReplyType.View or ReplyType.ViewChanges;

    private static bool MayHaveNames(ReplyType type) => IsPlainView(type) || type == ReplyType.ViewWithFacts;
}
