using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// A workflow method's reply to a request, which is a signal whose sender waits for a reply. It has either a value in JSON, or an
/// error code and a message.
/// </summary>
internal sealed record RequestReply(ReadOnlyMemory<byte> Json, string Code, string Message)
{
    private const int Fields = 3;

    public static void Write(ref MessagePackWriter writer, RequestReply reply)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(reply.Json.Span);
        writer.Write(reply.Code);
        writer.Write(reply.Message);
    }

    public static RequestReply Read(ref MessagePackReader reader) => reader.ReadFields(
        Fields, static (ref from) => new RequestReply(from.ReadBinary(JournalLimits.ReplyBytesMax), from.ReadText(), from.ReadText()));
}
