using System.Collections;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Swim.Core.Primitives;

/// <summary>
/// Converts text to Unicode Normalization Form C (Unicode Standard Annex 15), in which a letter and its accents are one character where
/// possible. <c>string.Normalize</c> does nothing with invariant globalization, and all nodes must get the same result. Characters outside
/// the Basic Multilingual Plane stay unchanged, and so do the three whose normal form is ASCII, such as the Kelvin sign.
/// </summary>
internal static class UnicodeComposer
{
    // No text changes if all of its characters come before the combining accents.
    private const char LastStable = '\u02FF';

    // A Hangul syllable is computed from a leading consonant, a vowel and an optional trailing consonant, whose index 0 stands for none.
    private const int SyllableBase = 0xAC00, LeadBase = 0x1100, VowelBase = 0x1161, TrailBase = 0x11A7;
    private const int Leads = 19, Vowels = 21, Trails = 28;

    /// <summary>Returns false if <see cref="Compose"/> certainly changes no part of the text.</summary>
    public static bool MayChange(ReadOnlySpan<char> text)
    {
        var start = text.IndexOfAnyExceptInRange('\0', LastStable);
        if (start < 0) return false;
        foreach (var unit in text[start..])
        {
            if (unit > LastStable && Lookup.Instance.IsUnstable[unit]) return true;
        }

        return false;
    }

    public static string Compose(string text)
    {
        if (!MayChange(text)) return text;
        var (lookup, parts) = (Lookup.Instance, new List<char>(2 * text.Length));
        foreach (var unit in text) Decompose(lookup, unit, parts);
        var units = CollectionsMarshal.AsSpan(parts);
        SortMarks(lookup, units);
        var (length, starter) = (0, -1);
        foreach (var unit in units)
        {
            // A character combines with the last starter unless a character between them has the same class or a higher one.
            var isBlocked = starter < 0 || (starter < length - 1 && lookup.Classes[units[length - 1]] >= lookup.Classes[unit]);
            if (!isBlocked && CompositeOf(lookup, units[starter], unit) is { } composite)
            {
                units[starter] = composite;
                continue;
            }

            if (lookup.Classes[unit] == 0) starter = length;
            units[length++] = unit;
        }

        return new string(units[..length]);
    }

    private static void Decompose(Lookup lookup, char unit, List<char> parts)
    {
        if (lookup.Parts.TryGetValue(unit, out var pair))
        {
            Decompose(lookup, pair.First, parts);
            if (pair.Second != 0) Decompose(lookup, pair.Second, parts);
            return;
        }

        parts.Add(unit);
    }

    // Sorts each sequence of combining marks by class. Marks of the same class must keep their order, which Span.Sort doesn't guarantee.
    private static void SortMarks(Lookup lookup, Span<char> units)
    {
        for (var start = 0; start < units.Length; start++)
        {
            var end = start;
            while (end < units.Length && lookup.Classes[units[end]] > 0) end++;
            var marks = units[start..end];
            if (marks.Length > 1) marks.ToArray().OrderBy(mark => lookup.Classes[mark]).ToArray().CopyTo(marks);
            start = end;
        }
    }

    private static char? CompositeOf(Lookup lookup, char first, char second) => (first - LeadBase, second - VowelBase) switch
    {
        ( >= 0 and < Leads and var lead, >= 0 and < Vowels and var vowel) => (char)(SyllableBase + (((lead * Vowels) + vowel) * Trails)),
        _ when IsOpenSyllable(first) && second - TrailBase is > 0 and < Trails => (char)(first + second - TrailBase),
        _ => lookup.Composites.TryGetValue((first, second), out var composite) ? composite : null,
    };

    private static bool IsOpenSyllable(char unit) =>
        unit - SyllableBase is >= 0 and < Leads * Vowels * Trails and var index && index % Trails == 0;

    // This is a separate class, so that the tables are built only when a text needs them.
    private sealed class Lookup
    {
        private Lookup()
        {
            foreach (var (unit, first, second) in EntriesOf(UnicodeTables.Composites))
                (Parts[unit], Composites[(first, second)], IsUnstable[second]) = ((first, second), unit, true);
            foreach (var (unit, first, second) in EntriesOf(UnicodeTables.Replaced))
                (Parts[unit], IsUnstable[unit]) = ((first, second), true);
            foreach (var (first, last, combiningClass) in EntriesOf(UnicodeTables.CombiningClasses))
            {
                for (int unit = first; unit <= last; unit++) (Classes[unit], IsUnstable[unit]) = ((byte)combiningClass, true);
            }

            foreach (var unit in Enumerable.Range(VowelBase, Vowels).Concat(Enumerable.Range(TrailBase + 1, Trails - 1)))
                IsUnstable[unit] = true;
        }

        public static Lookup Instance { get; } = new();

        public Dictionary<char, (char First, char Second)> Parts { get; } = [];

        public Dictionary<(char First, char Second), char> Composites { get; } = [];

        /// <summary>The canonical combining class of each character. It is 0 for a starter, such as a letter.</summary>
        public byte[] Classes { get; } = new byte[char.MaxValue + 1];

        /// <summary>True for the characters that may be replaced, reordered or combined with an earlier one.</summary>
        public BitArray IsUnstable { get; } = new(char.MaxValue + 1);

        private static IEnumerable<(char, char, char)> EntriesOf(string table) => table.Chunk(4)
            .Select(static digits => (char)ushort.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))
            .Chunk(3).Select(static entry => (entry[0], entry[1], entry[2]));
    }
}
