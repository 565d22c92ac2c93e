using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Envelopes that add to a command who gave it, and to a view who submitted and cancelled.</summary>
internal static class PrincipalCodec
{
    /// <summary>The type of both envelopes.</summary>
    public const byte Type = 16;

    public static bool HasNames(WorkflowView view) => view.SubmittedBy.Length > 0 || view.CancelledBy.Length > 0;

    /// <summary>The reply as a node of that language level reads it.</summary>
    public static Reply ReadableAt(int level, Reply reply) =>
        level < Principal.Level && reply is Shown shown && HasNames(shown.View) ? Named(shown, "", "") : reply;

    public static void Write(ref MessagePackWriter writer, Principal by, Command command)
    {
        by.Write(ref writer);
        CommandCodec.Write(ref writer, command with { By = null });
    }

    public static Command ReadCommand(ref MessagePackReader reader)
    {
        var by = Principal.Read(ref reader);
        reader.ExpectOtherThan(Type);
        return CommandCodec.Read(ref reader) with { By = by };
    }

    public static void Write(ref MessagePackWriter writer, Shown shown, bool withAttempts)
    {
        writer.WriteArrayHeader(4);
        writer.Write(Type);
        writer.Write(shown.View.SubmittedBy);
        writer.Write(shown.View.CancelledBy);
        ReplyCodec.Write(ref writer, Named(shown, "", ""), withAttempts);
    }

    public static Shown ReadShown(ref MessagePackReader reader)
    {
        var (submitter, canceller) = (reader.ReadText(), reader.ReadText());
        reader.ExpectOtherThan(Type);
        var shown = ReplyCodec.Read(ref reader) as Shown ?? throw new MessagePackSerializationException("Only a view has names.");
        return Named(shown, submitter, canceller);
    }

    private static Shown Named(Shown shown, string submitter, string canceller) =>
        shown with { View = shown.View with { SubmittedBy = submitter, CancelledBy = canceller } };
}
