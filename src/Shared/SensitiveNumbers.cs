using System.Globalization;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Lists the spellings in which a copy of a sensitive number can appear. A number keeps its spelling where it is passed on, but the node
/// and each language have their own format for it in text. Swim.Client compiles this file too.
/// </summary>
internal static class SensitiveNumbers
{
    // .NET and Python write a smaller number with an exponent.
    private const int PlainExponentMin = -4;

    // Beyond this, every format has an exponent.
    private const int PlainDigitsMax = 30;

    /// <summary>Returns the usual spellings of a JSON number, other than the given one. An integer in plain digits has none.</summary>
    public static IEnumerable<string> OtherSpellingsOf(string number)
    {
        if (PlainSpellingOf(number) is { } plain) yield return plain;
        if (Split(number) is not (var sign, [_, ..] digits, var exponent)) yield break;
        if (exponent >= PlainExponentMin && !number.AsSpan().ContainsAny('e', 'E')) yield break;

        // The node and JavaScript write 1e-7, while .NET and Python pad the exponent. Masking ignores letter case.
        var mantissa = sign + (digits.Length == 1 ? digits : digits.Insert(1, "."));
        yield return string.Create(CultureInfo.InvariantCulture, $"{mantissa}e{exponent:+0;-0}");
        yield return string.Create(CultureInfo.InvariantCulture, $"{mantissa}e{exponent:+00;-00}");
    }

    /// <summary>Returns a JSON number without an exponent and trailing zeros, or null if it has that spelling or is too long.</summary>
    public static string? PlainSpellingOf(string number)
    {
        if (Split(number) is not var (sign, digits, exponent)) return null;
        var plain = digits.Length == 0 ? "0"
            : Math.Abs(exponent) > Math.Max(PlainDigitsMax, number.Length) ? null
            : exponent < 0 ? $"{sign}0.{new string('0', -exponent - 1)}{digits}"
            : sign + (digits.Length > exponent + 1 ? digits.Insert(exponent + 1, ".") : digits.PadRight(exponent + 1, '0'));
        return plain == number ? null : plain;
    }

    // Returns the significant digits and the power of ten of the first one, or null for an integer in plain digits.
    private static (string Sign, string Digits, int Exponent)? Split(string number)
    {
        if (!number.AsSpan().ContainsAny('.', 'e', 'E')) return null;
        var parts = number.TrimStart('-').Split('e', 'E');
        if (!short.TryParse(parts is [_, var power] ? power : "0", CultureInfo.InvariantCulture, out var exponent)) return null;
        var decimals = parts[0].Split('.') is [_, var fraction] ? fraction.Length : 0;
        var digits = parts[0].Replace(".", "", StringComparison.Ordinal).TrimStart('0');
        return (number[0] == '-' ? "-" : "", digits.TrimEnd('0'), exponent + digits.Length - decimals - 1);
    }
}
