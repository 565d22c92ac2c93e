using System.Globalization;
using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// Reads the characters, character classes and repetition counts of a regular expression for <c>PatternCompiler</c>. After an error, it
/// behaves as if it were at the end of the pattern, so that compilation stops.
/// </summary>
internal sealed class PatternReader(string pattern)
{
    private int _position;

    /// <summary>The first error, or null. It completes a sentence that starts with "The pattern has".</summary>
    public string? Error { get; private set; }

    public ReadOnlySpan<char> Rest => Error is null ? pattern.AsSpan(_position) : [];

    public void Fail(string error) => Error ??= error;

    public void Skip(int count) => _position += count;

    public bool TryTake(string text)
    {
        if (!Rest.StartsWith(text)) return false;
        Skip(text.Length);
        return true;
    }

    /// <summary>
    /// Reads a quantifier, or returns null if none follows. <c>Max</c> is null if there is no upper bound. Braces that contain no count are
    /// literal characters.
    /// </summary>
    public (int Min, int? Max)? ReadCount()
    {
        if (TryTake("*")) return (0, null);
        if (TryTake("+")) return (1, null);
        if (TryTake("?")) return (0, 1);
        if (Rest is not ['{', >= '0' and <= '9', ..]) return null;
        var start = _position++;
        var min = ReadNumber() ?? 0;
        var max = TryTake(",") ? ReadNumber() : min;
        if (TryTake("}")) return (min, max);
        _position = start;
        return null;
    }

    public CharacterSet ReadSet(bool ignoresCase)
    {
        if (!TryTake("[")) return new CharacterSet(ReadRanges(inClass: false), negated: false, ignoresCase);
        var (negated, ranges) = (TryTake("^"), new List<(int, int)>());
        do
        {
            if (Rest.IsEmpty) Fail("a '[' that is not closed");
            if (Rest.StartsWith("[:")) Fail("a POSIX class, which is left out");
            ranges.AddRange(ReadRanges(inClass: true));
        }
        while (Error is null && !TryTake("]"));
        return new CharacterSet([.. ranges], negated, ignoresCase);
    }

    private int? ReadNumber()
    {
        int? number = null;
        for (; Rest is [>= '0' and <= '9', ..]; _position++)
            number = Math.Min((number ?? 0) * 10 + Rest[0] - '0', ExpressionLimits.PatternSizeMax + 1);
        return number;
    }

    private (int, int)[] ReadRanges(bool inClass)
    {
        if (Rest is ['\\', var letter, ..] && ShorthandClass(letter) is { } named)
        {
            Skip(2);
            return named;
        }
        var first = ReadCharacter();
        var last = inClass && Rest is ['-', not ']', ..] && TryTake("-") ? ReadCharacter() : first;
        if (last < first) Fail("a range that ends before it starts");
        return [(first, last)];
    }

    private static (int First, int Last)[]? ShorthandClass(char letter) => letter switch
    {
        'd' => [('0', '9')],
        's' => [('\t', '\n'), ('\f', '\r'), (' ', ' ')],
        'w' => [('0', '9'), ('A', 'Z'), ('_', '_'), ('a', 'z')],
        'D' or 'S' or 'W' => Complement(ShorthandClass(char.ToLowerInvariant(letter))!),
        _ => null,
    };

    private static (int, int)[] Complement((int First, int Last)[] ranges) =>
        [.. ranges.Select((range, i) => (i == 0 ? 0 : ranges[i - 1].Last + 1, range.First - 1)), (ranges[^1].Last + 1, int.MaxValue)];

    private int ReadCharacter()
    {
        if (TryTake(@"\x")) return ReadHex();
        var isEscaped = TryTake(@"\");
        if (Rest.IsEmpty) Fail("a backslash at its end");
        Rune.DecodeFromUtf16(Rest, out var rune, out var units);
        Skip(units);
        if (!isEscaped || !rune.IsAscii || !Rune.IsLetterOrDigit(rune)) return rune.Value;
        if ("afnrtv".IndexOf((char)rune.Value) is >= 0 and var index) return "\a\f\n\r\t\v"[index];
        Fail($@"the unknown escape \{rune}");
        return 0;
    }

    private int ReadHex()
    {
        var inBraces = TryTake("{");
        var length = inBraces ? Rest.IndexOf('}') : 2;
        var digits = length > 0 && length <= Rest.Length ? Rest[..length] : [];
        if (!int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code) || !Rune.IsValid(code))
            Fail(@"a \x without the code of a character");
        Skip(length + (inBraces ? 1 : 0));
        return code;
    }
}
