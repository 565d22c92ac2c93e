using System.Globalization;
using System.Numerics;

namespace Swim.Core.Primitives;

/// <summary>
/// A JSON number as its exact decimal value, <c>Coefficient × 10^Exponent</c>, which is never rounded through a binary floating-point type.
/// The value is normalized, so equal numbers are equal structs: the coefficient doesn't end in 0, and zero (including -0) has exponent 0.
/// </summary>
/// <remarks>
/// The canonical text applies the layout of ECMAScript's Number::toString (ECMA-262, section 6.1.6.1.20) to the exact digits. It has no
/// exponent for up to 21 digits before the decimal point, or up to 6 decimal places to the first nonzero digit.
/// </remarks>
internal readonly record struct JsonNumber
{
    /// <summary>The maximum length of the text that is parsed, and the maximum number of digits in a value.</summary>
    public const int DigitsMax = 400;

    /// <summary>
    /// A value's magnitude must be less than 10 to this power, and its last digit must not be finer than 10 to the negative of this power.
    /// The exception is a double near the limits of its range. See <see cref="IsExtreme"/>.
    /// </summary>
    public const int MagnitudeMax = 308;

    // The most digits before the decimal point that canonical text has without an exponent.
    internal const int CanonicalDigitsMax = 21;

    // This many digits identify every double.
    private const int DoubleDigitsMax = 17;

    private JsonNumber(BigInteger coefficient, int exponent) => (Coefficient, Exponent) = (coefficient, exponent);

    /// <summary>The significant digits, with their sign.</summary>
    public BigInteger Coefficient { get; }

    /// <summary>The power of ten by which the coefficient is multiplied.</summary>
    public int Exponent { get; }

    /// <summary>The number 0.</summary>
    public static JsonNumber Zero => default;

    /// <summary>True if the number has no fractional part.</summary>
    public bool IsInteger => Exponent >= 0;

    /// <summary>
    /// True if the number exceeds <see cref="MagnitudeMax"/>, as <see cref="double.MaxValue"/> and <see cref="double.Epsilon"/> do. A node
    /// below <see cref="ClusterVersion.V7"/> can't parse it.
    /// </summary>
    public bool IsExtreme => ExceedsMagnitude(DigitsOf(Coefficient), Exponent);

    /// <summary>Parses a number in JSON syntax. Returns false if <paramref name="text"/> is invalid, too long or out of range.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out JsonNumber number)
    {
        number = default;
        if (text.Length is 0 or > DigitsMax) return false;
        var start = text[0] == '-' ? 1 : 0;
        var integerDigits = CountDigits(text[start..]);
        if (integerDigits == 0 || (integerDigits > 1 && text[start] == '0')) return false;
        var end = start + integerDigits;
        var fractionDigits = 0;
        if (end < text.Length && text[end] == '.')
        {
            fractionDigits = CountDigits(text[(end + 1)..]);
            if (fractionDigits == 0) return false;
        }
        var digits = string.Concat(text[..end], fractionDigits == 0 ? default : text.Slice(end + 1, fractionDigits));
        if (!TryParseExponent(text[(fractionDigits == 0 ? end : end + 1 + fractionDigits)..], out var exponent)) return false;
        return TryCreate(
            BigInteger.Parse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture), exponent - fractionDigits, out number);
    }

    /// <summary>Returns true if dividing by <paramref name="divisor"/>, which must not be zero, leaves no remainder.</summary>
    public bool IsMultipleOf(JsonNumber divisor)
    {
        var exponent = Math.Min(Exponent, divisor.Exponent);
        return (Scale(exponent) % divisor.Scale(exponent)).IsZero;
    }

    /// <summary>Computes the exact sum. Returns false if it is out of range or has too many digits.</summary>
    public static bool TryAdd(JsonNumber left, JsonNumber right, out JsonNumber sum)
    {
        var exponent = Math.Min(left.Exponent, right.Exponent);
        return TryCreate(left.Scale(exponent) + right.Scale(exponent), exponent, out sum);
    }

    /// <summary>Gets the value if it is an integer that fits in 64 bits.</summary>
    public bool TryGetInt64(out long value)
    {
        value = 0;
        if (!IsInteger || Exponent > 18) return false;
        var scaled = Scale(0);
        if (scaled < long.MinValue || scaled > long.MaxValue) return false;
        value = (long)scaled;
        return true;
    }

    /// <summary>
    /// Returns true if <see cref="TryParse"/> would accept the number, which must already have valid JSON syntax. Most numbers are checked
    /// without being parsed.
    /// </summary>
    public static bool Holds(string number) =>
        number.Length is > 0 and < MagnitudeMax && !number.AsSpan().ContainsAny('e', 'E') || TryParse(number, out _);

    /// <summary>
    /// Returns a number in the form in which it is passed to programs. That is its canonical text, except that no exponent is introduced if
    /// <paramref name="written"/> has none. For example, <c>1.50</c> becomes <c>1.5</c>, and <c>12345678901234567890123</c> keeps all of
    /// its digits. Text that isn't a number is returned unchanged.
    /// </summary>
    public static string TextOf(string written)
    {
        if (IsCanonicalInteger(written) || !TryParse(written, out var number)) return written;
        return written.AsSpan().ContainsAny('e', 'E') ? number.ToString() : number.ToPlainText();
    }

    /// <summary>Returns the value without an exponent, unless that takes more than <see cref="DigitsMax"/> characters.</summary>
    public string ToPlainText()
    {
        var digits = BigInteger.Abs(Coefficient).ToString(CultureInfo.InvariantCulture);
        var pointPosition = digits.Length + Exponent;
        var text = (Coefficient.Sign < 0 ? "-" : "") + (pointPosition > 0
            ? LayoutPlain(digits, pointPosition)
            : $"0.{new string('0', -pointPosition)}{digits}");
        return text.Length <= DigitsMax ? text : ToString();
    }

    /// <summary>Returns the canonical text, which is the same however the value was written.</summary>
    public override string ToString()
    {
        var digits = BigInteger.Abs(Coefficient).ToString(CultureInfo.InvariantCulture);
        return Coefficient.Sign < 0 ? "-" + Layout(digits, digits.Length + Exponent) : Layout(digits, digits.Length + Exponent);
    }

    private static string Layout(string digits, int pointPosition) => pointPosition switch
    {
        > 0 and <= CanonicalDigitsMax => LayoutPlain(digits, pointPosition),
        > -6 and <= 0 => "0." + new string('0', -pointPosition) + digits,
        _ => WithExponent(digits, pointPosition - 1),
    };

    private static string LayoutPlain(string digits, int pointPosition) =>
        pointPosition >= digits.Length
            ? digits.PadRight(pointPosition, '0')
            : string.Concat(digits.AsSpan(0, pointPosition), ".", digits.AsSpan(pointPosition));

    // A fast path without arithmetic, which covers nearly all numbers.
    private static bool IsCanonicalInteger(ReadOnlySpan<char> text)
    {
        if (text.StartsWith('-')) text = text[1..];
        else if (text is "0") return true;
        return text.Length is > 0 and <= CanonicalDigitsMax && text[0] is >= '1' and <= '9' && !text.ContainsAnyExceptInRange('0', '9');
    }

    private static string WithExponent(string digits, int exponent)
    {
        var mantissa = digits.Length == 1 ? digits : string.Concat(digits.AsSpan(0, 1), ".", digits.AsSpan(1));
        return string.Create(CultureInfo.InvariantCulture, $"{mantissa}e{(exponent < 0 ? "-" : "+")}{Math.Abs(exponent)}");
    }

    private static bool TryCreate(BigInteger coefficient, int exponent, out JsonNumber number)
    {
        number = default;
        if (coefficient.IsZero) return true;
        while (true)
        {
            var quotient = BigInteger.DivRem(coefficient, 10, out var remainder);
            if (!remainder.IsZero) break;
            (coefficient, exponent) = (quotient, exponent + 1);
        }
        var (digits, value) = (DigitsOf(coefficient), new JsonNumber(coefficient, exponent));
        if (ExceedsMagnitude(digits, exponent) ? digits > DoubleDigitsMax || !value.IsInRangeOfDouble() : digits > DigitsMax) return false;
        number = value;
        return true;
    }

    private static int DigitsOf(BigInteger coefficient) => BigInteger.Abs(coefficient).ToString(CultureInfo.InvariantCulture).Length;

    private static bool ExceedsMagnitude(int digits, int exponent) => digits + exponent > MagnitudeMax || exponent < -MagnitudeMax;

    private static bool TryParseExponent(ReadOnlySpan<char> text, out int exponent)
    {
        exponent = 0;
        if (text.IsEmpty) return true;
        if (text[0] is not ('e' or 'E')) return false;
        text = text[1..];
        var sign = !text.IsEmpty && text[0] is '+' or '-' ? 1 : 0;
        // Nine digits can't overflow an int, even after the length of the text is added. Any longer exponent is out of range anyway.
        if (text.Length - sign is 0 or > 9 || CountDigits(text[sign..]) != text.Length - sign) return false;
        exponent = int.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        return true;
    }

    private static int CountDigits(ReadOnlySpan<char> text)
    {
        var end = text.IndexOfAnyExceptInRange('0', '9');
        return end < 0 ? text.Length : end;
    }

    private bool IsInRangeOfDouble() =>
        Math.Abs(double.Parse(ToString(), NumberStyles.Float, CultureInfo.InvariantCulture)) is > 0 and <= double.MaxValue;

    // Returns the coefficient that this value has at a lower or equal exponent.
    private BigInteger Scale(int exponent) => Coefficient * BigInteger.Pow(10, Exponent - exponent);
}
