using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// The last bytes that a task's program wrote to stdout and stderr, without any decoding. They are kept to diagnose an attempt that failed
/// or was stopped.
/// </summary>
/// <param name="StandardOutput">The end of stdout, at most <see cref="BytesMax"/> bytes.</param>
/// <param name="StandardError">The end of stderr, at most <see cref="BytesMax"/> bytes.</param>
internal sealed record OutputTail(ReadOnlyMemory<byte> StandardOutput, ReadOnlyMemory<byte> StandardError)
{
    /// <summary>The size limit for each stream, 16 KiB.</summary>
    public const int BytesMax = 16 * 1024;

    /// <summary>
    /// The size limit for the tails of all attempts in one workflow together, 16 MiB. At the limit, a task's newest attempt overwrites the
    /// output of its older attempts.
    /// </summary>
    public const int OfWorkflowBytesMax = 16 << 20;

    /// <summary>The value for a program that wrote nothing, or whose output wasn't kept.</summary>
    public static readonly OutputTail Empty = new(default, default);

    /// <summary>True if both streams are empty.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>The total size of both streams, in bytes.</summary>
    public int Length => StandardOutput.Length + StandardError.Length;

    /// <summary>Encodes the streams as the MessagePack array <c>[stdout, stderr]</c>.</summary>
    public byte[] Encode()
    {
        var buffer = new ArrayBufferWriter<byte>(Length + 16);
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(2);
        writer.Write(StandardOutput.Span);
        writer.Write(StandardError.Span);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Decodes the output of <see cref="Encode"/>. Returns null if the bytes are malformed.</summary>
    public static OutputTail? Decode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var reader = new MessagePackReader(bytes);
            var tail = Read(ref reader);
            return reader.End ? tail : null;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return null;
        }
    }

    internal static OutputTail Read(ref MessagePackReader reader)
    {
        var fields = reader.ReadArrayHeader();
        Malformed.ThrowUnless(fields >= 2, "there are two streams");
        var tail = new OutputTail(ReadStream(ref reader), ReadStream(ref reader));
        // Skip the fields that newer versions append.
        for (; fields > 2; fields--) Malformed.Skip(ref reader);
        return tail;
    }

    private static byte[] ReadStream(ref MessagePackReader reader)
    {
        var bytes = reader.ReadBytes();

        // Reject a missing tail, and a tail that exceeds the size limit.
        Malformed.ThrowUnless(bytes is { Length: <= BytesMax }, "the end of a stream is short");
        return bytes.Value.ToArray();
    }
}
