using System.Buffers.Binary;

namespace Swim.Core.Contract;

/// <summary>
/// A workflow that a handler returns, in the place of an attempt's output: a zero, which begins no JSON, the length of the canonical
/// definition, the definition, and the input.
/// </summary>
public static class ReturnedWorkflow
{
    /// <summary>The code of a task whose returned workflow cannot be run.</summary>
    public const string Invalid = "INVALID_WORKFLOW";

    private const int HeadBytes = 1 + sizeof(int);

    /// <summary>The bytes to report as the output.</summary>
    public static byte[] Encode(byte[] definition, byte[] input)
    {
        var head = new byte[HeadBytes];
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), definition.Length);
        return [.. head, .. definition, .. input];
    }

    internal static bool IsIn(ReadOnlyMemory<byte> output) => output.Length >= HeadBytes && output.Span[0] == 0;

    internal static (ReadOnlyMemory<byte> Definition, byte[] Input) Decode(ReadOnlyMemory<byte> output)
    {
        var length = Math.Clamp(BinaryPrimitives.ReadInt32BigEndian(output.Span[1..]), 0, output.Length - HeadBytes);
        return (output.Slice(HeadBytes, length), output[(HeadBytes + length)..].ToArray());
    }
}
