using System.ComponentModel;
using System.Text;

namespace Swim.Core.Workflows.Documents;

/// <summary>
/// Recognizes Unicode characters that look like spaces or quotes, but aren't valid in JSON or YAML syntax. They come from text that was
/// copied from web pages and word processors.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OddCharacter
{
    /// <summary>Returns true for a space that neither JSON nor YAML treats as white space, and for zero-width characters.</summary>
    public static bool IsSpace(char unit) =>
        unit is '\u00A0' or '\u1680' or (>= '\u2000' and <= '\u200D') or '\u202F' or '\u205F' or '\u2060' or '\u3000' or '\uFEFF';

    /// <summary>Returns advice on how to replace <paramref name="unit"/>, or null if it is an ordinary character.</summary>
    public static string? Advice(Rune unit) => unit.Value switch
    {
        0xA0 => "this is a no-break space (U+00A0), which only looks like a space: replace it with a normal space",
        <= 0xFFFF when IsSpace((char)unit.Value) =>
            $"this is a special space (U+{unit.Value:X4}), which only looks like a normal space: replace it with one, or remove it",
        0x201C or 0x201D or 0x201E or 0xAB or 0xBB => $"'{unit}' is a typographic quote: write \"",
        0x2018 or 0x2019 or 0x201A => $"'{unit}' is a typographic quote: write ' or \"",
        _ => null,
    };
}
