using System.Buffers;
using System.Globalization;
using System.Text;
using Swim.Core.Contract;

namespace Swim.Node.Workers;

/// <summary>
/// Converts a program's output to readable text. It decodes UTF-8, and shows each invalid byte as an escape such as <c>\xE9</c>.
/// </summary>
internal static class OutputText
{
    /// <summary>Decodes <paramref name="bytes"/>, which can be a whole output or only its tail.</summary>
    public static string Of(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        for (bytes = bytes[PartialCharacterLength(bytes)..]; !bytes.IsEmpty;)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done) text.Append(rune.ToString());
            else foreach (var value in bytes[..length]) text.Append(CultureInfo.InvariantCulture, $"\\x{value:X2}");
            bytes = bytes[length..];
        }

        return text.ToString();
    }

    /// <summary>Removes the final line break.</summary>
    public static string WithoutLineEnd(string text) => text.EndsWith('\n') ? text[..^1].TrimEnd('\r') : text;

    // The tail of a longer output may start in the middle of a character, whose remaining bytes are skipped.
    private static int PartialCharacterLength(ReadOnlySpan<byte> bytes)
    {
        const int RestMax = 3;
        if (bytes.Length < OutputTail.BytesMax) return 0;
        var rest = 0;
        while (rest < RestMax && (bytes[rest] & 0xC0) == 0x80) rest++;
        return rest;
    }
}
