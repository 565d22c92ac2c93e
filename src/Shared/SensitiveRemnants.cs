using System.Buffers;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Detects what <see cref="SensitiveCopies"/> can't replace: a short value, a copy with unknown escapes, and a part of a copy. Letter case
/// is ignored. Instances are immutable. Swim.Client compiles this file too.
/// </summary>
internal sealed class SensitiveRemnants
{
    /// <summary>The sentence that replaces a text in which a value may remain.</summary>
    public const string Withheld = "The text is withheld because it may contain a sensitive value.";

    /// <summary>The maximum total length of the values that are searched for.</summary>
    public const int LengthMax = 8_192;

    // This many consecutive characters of a value count as a part of it, wherever they are.
    private const int PartLength = 8;

    private static readonly SearchValues<char> WordCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789");

    // Where a text was shortened, it can have the start or the end of a value.
    private static readonly string[] Ellipses = ["...", "…"];

    private readonly string[] _values;
    private readonly HashSet<ulong> _parts = [];

    public SensitiveRemnants(IEnumerable<string> values)
    {
        _values = [.. values.Select(static value => value.ToUpperInvariant())];
        _parts.UnionWith(_values.SelectMany(PartsOf));
    }

    public bool AreIn(string text)
    {
        var upper = text.ToUpperInvariant();
        var pieces = upper.Split(Ellipses, StringSplitOptions.RemoveEmptyEntries);
        return Array.Exists(_values, value => HasWordsOf(upper, value) || Array.Exists(pieces, piece => IsCutIn(piece, value)))
            || _parts.Overlaps(PartsOf(upper));
    }

    // Each character is folded into a byte. A collision only withholds a text unnecessarily.
    private static IEnumerable<ulong> PartsOf(string text)
    {
        var part = 0UL;
        for (var index = 0; index < text.Length; index++)
        {
            part = (part << 8) | (byte)(text[index] ^ (text[index] >> 8));
            if (index >= PartLength - 1) yield return part;
        }
    }

    // Escapes leave ASCII letters and digits as they are, so every escaped copy has the value's words in order. A value without any such
    // word could be in any text.
    private static bool HasWordsOf(ReadOnlySpan<char> text, ReadOnlySpan<char> value)
    {
        while (value.IndexOfAny(WordCharacters) is >= 0 and var start)
        {
            value = value[start..];
            var word = value.IndexOfAnyExcept(WordCharacters) is >= 0 and var end ? value[..end] : value;
            var found = text.IndexOf(word);
            if (found < 0) return false;
            text = text[(found + word.Length)..];
            value = value[word.Length..];
        }

        return true;
    }

    private static bool IsCutIn(ReadOnlySpan<char> text, ReadOnlySpan<char> value)
    {
        for (var length = SensitiveCopies.ValueLengthMin; length < Math.Min(value.Length, PartLength); length++)
        {
            if (text.EndsWith(value[..length]) || text.StartsWith(value[^length..])) return true;
        }

        return false;
    }
}
