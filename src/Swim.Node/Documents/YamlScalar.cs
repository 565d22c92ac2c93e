using System.Text.RegularExpressions;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Node.Documents;

/// <summary>
/// Determines the type of a plain (unquoted) YAML scalar by the core schema of YAML 1.2.2, section 10.3.2. So <c>yes</c>, <c>NO</c>,
/// <c>1_000</c>, <c>12:30</c> and dates are strings. Number formats that JSON doesn't have are rejected, because <c>01234</c>, <c>+49</c>
/// and <c>0x10</c> are more often postal codes, phone numbers and keys than numbers.
/// </summary>
internal static partial class YamlScalar
{
    private static readonly string[] Nulls = ["", "~", "null", "Null", "NULL"];
    private static readonly string[] Trues = ["true", "True", "TRUE"];
    private static readonly string[] Falses = ["false", "False", "FALSE"];

    /// <summary>Returns the scalar's value. For a number that JSON can't represent, returns null and provides the reason.</summary>
    public static DocumentNode? Resolve(string text, int line, int column, out string error)
    {
        error = "";
        if (Nulls.Contains(text)) return DocumentNode.Null(line, column);
        if (Trues.Contains(text)) return DocumentNode.Boolean(true, line, column);
        if (Falses.Contains(text)) return DocumentNode.Boolean(false, line, column);
        if (!MayBeNumber(text)) return DocumentNode.Text(text, line, column);
        if (NotFinite().IsMatch(text)) return Fail("JSON has no such number", out error);
        if (Radix().IsMatch(text)) return Fail("JSON has decimal numbers only", out error);
        if (Decimal().Match(text) is not { Success: true } match) return DocumentNode.Text(text, line, column);
        if (match.Groups["plus"].Success) return Fail("a number must not start with a plus sign", out error);
        if (match.Groups["zeros"].Success) return Fail("a number must not start with zeros", out error);
        var number = text.Length > JsonNumber.DigitsMax ? "" : ToJson(match);
        return JsonNumber.Holds(number)
            ? DocumentNode.Number(number, line, column)
            : Fail($"this number has more than {JsonNumber.DigitsMax} digits or lies outside 1e-{JsonNumber.MagnitudeMax}..1e{JsonNumber.MagnitudeMax}", out error);
    }

    // Most scalars are words, and this check avoids the regular expressions for them.
    private static bool MayBeNumber(string text) => char.IsAsciiDigit(text[0]) || text[0] is '+' or '-' or '.';

    // JSON requires digits on both sides of the decimal point, whereas YAML allows `.5` and `5.`.
    private static string ToJson(Match match)
    {
        var fraction = match.Groups["fraction"].Value;
        if (match.Groups["whole"].Success && (fraction.Length > 0 || !match.Value.Contains('.', StringComparison.Ordinal)))
            return match.Value;
        var whole = match.Groups["whole"].Success ? match.Groups["whole"].Value : "0";
        return $"{(match.Value[0] == '-' ? "-" : "")}{whole}{(fraction.Length == 0 ? "" : "." + fraction)}{match.Groups["exponent"].Value}";
    }

    private static DocumentNode? Fail(string reason, out string error)
    {
        error = reason;
        return null;
    }

    [GeneratedRegex(@"^(-|(?<plus>\+))?((?<whole>(?<zeros>0(?=[0-9]))?[0-9]+)(\.(?<fraction>[0-9]*))?|\.(?<fraction>[0-9]+))(?<exponent>[eE][-+]?[0-9]+)?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Decimal();

    [GeneratedRegex(@"^(0o[0-7]+|0x[0-9a-fA-F]+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Radix();

    [GeneratedRegex(@"^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))\z", RegexOptions.CultureInvariant)]
    private static partial Regex NotFinite();
}
