using System.Text;

namespace Swim.Core.Workflows.Documents;

/// <summary>Characters that look like ones of the syntax and are none: they come with text copied from web pages and word processors.</summary>
public static class OddCharacter
{
    /// <summary>True for a space that neither JSON nor YAML takes for one, and for marks of no width.</summary>
    public static bool IsSpace(char unit) => unit is '\u00A0' or '\u1680' or (>= '\u2000' and <= '\u200D') or '\u202F' or '\u205F' or '\u2060' or '\u3000' or '\uFEFF';

    /// <summary>What to do about <paramref name="unit"/>; null when it is an ordinary character.</summary>
    public static string? Advice(Rune unit) => unit.Value switch
    {
        0xA0 => "this is a no-break space (U+00A0), which only looks like a space: replace it with a normal space",
        <= 0xFFFF when IsSpace((char)unit.Value) => $"this is a special space (U+{unit.Value:X4}), which only looks like a normal space: replace it with one, or remove it",
        0x201C or 0x201D or 0x201E or 0xAB or 0xBB => $"'{unit}' is a typographic quote: write \"",
        0x2018 or 0x2019 or 0x201A => $"'{unit}' is a typographic quote: write ' or \"",
        _ => null,
    };
}
