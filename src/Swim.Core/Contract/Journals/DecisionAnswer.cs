using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract.Journals;

/// <summary>What a workflow method does next. It travels as the output of its attempt.</summary>
/// <param name="Documents">The canonical definitions that the calls run.</param>
/// <param name="Commands">They are in the order in which the method has made them.</param>
internal sealed record DecisionAnswer(IReadOnlyList<byte[]> Documents, IReadOnlyList<DecisionCommand> Commands)
{
    // No JSON begins with this byte, and no returned workflow.
    private const byte Mark = 1;
    private const int Fields = 2;

    public static bool IsIn(ReadOnlyMemory<byte> output) => output.Span is [Mark, ..];

    /// <summary>Reads the output of an attempt. Returns null for anything that <see cref="Encode"/> has not written.</summary>
    public static DecisionAnswer? Decode(ReadOnlyMemory<byte> output)
    {
        if (!IsIn(output)) return null;
        try
        {
            var reader = new MessagePackReader(output[1..]);
            return reader.ReadFields(
                Fields,
                static (ref from) => new DecisionAnswer(from.ReadList(static (ref one) => one.ReadBinary()), from.ReadList(DecisionCommand.Read)));
        }
        catch (Exception fault) when (Malformed.Covers(fault))
        {
            return null;
        }
    }

    /// <summary>Returns the bytes to report as the output.</summary>
    public byte[] Encode()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.Write(Mark);
        writer.WriteArrayHeader(Fields);
        writer.WriteList(Documents, static (ref to, document) => to.Write(document));
        writer.WriteList(Commands, DecisionCommand.Write);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }
}
