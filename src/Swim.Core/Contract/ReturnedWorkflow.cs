using System.Buffers.Binary;

namespace Swim.Core.Contract;

/// <summary>
/// Encodes a workflow that a handler returns instead of a result, which then runs as a child of the handler's task. The bytes take the
/// place of the attempt's output. They consist of a zero byte (which no JSON starts with), the length of the canonical definition as a
/// big-endian 32-bit integer, the definition, and the input.
/// </summary>
internal static class ReturnedWorkflow
{
    // Error: INVALID_WORKFLOW (attempt)
    // Links: [returned a workflow](docs/guide/typed-flows.md#return-a-workflow-from-a-handler)
    // Remedy: Fix the error in the message.
    /// <summary>The handler returned a workflow that can't run.</summary>
    public const string Invalid = "INVALID_WORKFLOW";

    private const int HeaderBytes = 1 + sizeof(int);

    /// <summary>Returns the bytes to report as the attempt's output.</summary>
    public static byte[] Encode(byte[] definition, byte[] input)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(1), definition.Length);
        return [.. header, .. definition, .. input];
    }

    internal static bool IsEncodedIn(ReadOnlyMemory<byte> output) => output.Length >= HeaderBytes && output.Span[0] == 0;

    internal static (ReadOnlyMemory<byte> Definition, byte[] Input) Decode(ReadOnlyMemory<byte> output)
    {
        var length = Math.Clamp(BinaryPrimitives.ReadInt32BigEndian(output.Span[1..]), 0, output.Length - HeaderBytes);
        return (output.Slice(HeaderBytes, length), output[(HeaderBytes + length)..].ToArray());
    }
}
