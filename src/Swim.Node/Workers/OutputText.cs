using System.Buffers;
using System.Globalization;
using System.Text;
using Swim.Core.Contract;

namespace Swim.Node.Workers;

/// <summary>What a program wrote, as text for people: UTF-8, and each byte that is none as <c>\xE9</c>.</summary>
internal static class OutputText
{
    /// <summary>The text of <paramref name="bytes"/>, the end of an output or all of it.</summary>
    public static string Of(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        for (bytes = bytes[RestOfCharacter(bytes)..]; !bytes.IsEmpty;)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done) text.Append(rune.ToString());
            else foreach (var value in bytes[..length]) text.Append(CultureInfo.InvariantCulture, $"\\x{value:X2}");
            bytes = bytes[length..];
        }

        return text.ToString();
    }

    /// <summary>Without the end of its last line.</summary>
    public static string WithoutLineEnd(string text) => text.EndsWith('\n') ? text[..^1].TrimEnd('\r') : text;

    // An end may begin in the middle of a character, whose rest is left out.
    private static int RestOfCharacter(ReadOnlySpan<byte> bytes)
    {
        const int RestMax = 3;
        if (bytes.Length < OutputTail.BytesMax) return 0;
        var rest = 0;
        while (rest < RestMax && (bytes[rest] & 0xC0) == 0x80) rest++;
        return rest;
    }
}
