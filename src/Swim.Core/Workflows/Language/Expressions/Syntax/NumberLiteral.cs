using System.Globalization;

namespace Swim.Core.Workflows;

/// <summary>
/// Parses the number literals of an expression. A minus sign is parsed as part of the literal, because the smallest 64-bit integer has no
/// positive counterpart.
/// </summary>
internal static class NumberLiteral
{
    public static Value Read(Token token, bool negative)
    {
        var (text, sign) = (token.Text, negative ? -1 : 1);
        var isHex = text is ['0', 'x' or 'X', ..];
        if (isHex || text.All(char.IsAsciiDigit))
        {
            var style = isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
            var isParsed = ulong.TryParse(text.AsSpan(isHex ? 2 : 0), style, CultureInfo.InvariantCulture, out var magnitude);
            return isParsed && IntValue.Checked(sign * (Int128)magnitude) is IntValue number
                ? number
                : throw token.Error($"{token.DisplayText} is not an int of 64 bits");
        }
        return double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real) && double.IsFinite(real)
            ? sign * real
            : throw token.Error($"{token.DisplayText} is not a number");
    }
}
