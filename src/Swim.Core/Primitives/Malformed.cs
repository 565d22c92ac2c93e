using System.Diagnostics.CodeAnalysis;
using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Helps to parse untrusted MessagePack safely. It is the only place that lists the exceptions that malformed input can cause. Readers
/// catch those exceptions where the input enters the core, and count a rejection.
/// </summary>
internal static class Malformed
{
    /// <summary>
    /// Returns true for the exceptions that the MessagePack reader throws for unexpected bytes: a wrong type, a truncated input, a value
    /// out of range, or a length of 2 GiB or more.
    /// </summary>
    public static bool IsParseError(Exception exception) =>
        exception is MessagePackSerializationException or EndOfStreamException or OverflowException or ArgumentOutOfRangeException;

    /// <summary>Throws a parse error unless <paramref name="condition"/> is true.</summary>
    public static void ThrowUnless([DoesNotReturnIf(false)] bool condition, string expectation)
    {
        if (!condition) throw new MessagePackSerializationException($"Expected that {expectation}.");
    }

    /// <summary>
    /// Skips one value of any type, without recursion. The library's own method would treat an array of 2^31 or more elements as empty, and
    /// would nest as deeply as the sender chooses.
    /// </summary>
    public static void Skip(ref MessagePackReader reader)
    {
        for (var remaining = 1L; remaining > 0; remaining--)
        {
            if (reader.NextMessagePackType == MessagePackType.Array) remaining += reader.ReadArrayHeader();
            else if (reader.NextMessagePackType == MessagePackType.Map) remaining += 2L * reader.ReadMapHeader();
            else reader.Skip();
        }
    }
}
