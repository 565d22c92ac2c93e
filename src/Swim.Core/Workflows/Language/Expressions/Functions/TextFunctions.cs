using System.Text;

namespace Swim.Core.Workflows;

/// <summary>
/// The string functions of the expression language: those of CEL and its string extension, and <c>lines</c>. Indexes count Unicode code
/// points, and each function charges its work to the evaluation's <c>StepBudget</c>.
/// </summary>
internal static class TextFunctions
{
    private const ValueKinds Text = ValueKinds.Text;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    public static readonly Function[] All =
    [
        new("contains", [Text, Text], Contains),
        new("startsWith", [Text, Text], call => call.Text(0).StartsWith(call.Text(1), Ordinal)),
        new("endsWith", [Text, Text], call => call.Text(0).EndsWith(call.Text(1), Ordinal)),
        new("matches", [Text, Text], call => call.Patterns.Match(call.Text(0), call.Text(1))),
        new("charAt", [Text, ValueKinds.Int], CharAt),
        new("indexOf", [Text, Text, ValueKinds.Int], call => IndexOf(call, last: false)) { OptionalCount = 1 },
        new("lastIndexOf", [Text, Text, ValueKinds.Int], call => IndexOf(call, last: true)) { OptionalCount = 1 },
        new("substring", [Text, ValueKinds.Int, ValueKinds.Int], Substring) { OptionalCount = 1 },
        new("lowerAscii", [Text], call => call.ChargeResult(SwitchCase(call.Text(0), char.IsAsciiLetterUpper))),
        new("upperAscii", [Text], call => call.ChargeResult(SwitchCase(call.Text(0), char.IsAsciiLetterLower))),
        new("trim", [Text], call => call.ChargeResult(call.Text(0).Trim())),
        new("replace", [Text, Text, Text, ValueKinds.Int], Replace) { OptionalCount = 1 },
        new("split", [Text, Text, ValueKinds.Int], call => ListValue.Collect(Split(call), call.Budget)) { OptionalCount = 1 },
        new("lines", [Text], call => ListValue.Collect(Lines(call), call.Budget)),
        new("join", [ValueKinds.List, Text], Join) { OptionalCount = 1 },
        new("format", [Text, ValueKinds.List], call => new StringFormatter(call.Budget).Format(call.Text(0), call.List(1))),
        new("strings.quote", [Text], call => call.ChargeResult(Quote(call.Text(0)))),
    ];

    private static Value Contains(FunctionCall call)
    {
        call.Budget.ChargeSearch(call.Text(0), call.Text(1));
        return call.Text(0).Contains(call.Text(1), Ordinal);
    }

    private static Value CharAt(FunctionCall call)
    {
        var text = call.Text(0);
        if (CodePoints.Offset(text, call.Int(1)) is not { } at) return IndexOutOfRangeError(text);
        return at == text.Length ? "" : text.Substring(at, CodePoints.Width(text, at));
    }

    private static Value IndexOf(FunctionCall call, bool last)
    {
        var (text, part) = (call.Text(0), call.Text(1));
        call.Budget.ChargeSearch(text, part);

        // Without a start index, lastIndexOf searches from the end of the text, and indexOf from 0.
        if ((last && call.Count == 2 ? text.Length : CodePoints.Offset(text, call.Int(2))) is not { } from)
            return IndexOutOfRangeError(text);
        var at = last ? text.AsSpan(0, Math.Min(text.Length, from + part.Length)).LastIndexOf(part) : text.IndexOf(part, from, Ordinal);
        return at < 0 ? -1 : CodePoints.Count(text.AsSpan(0, at));
    }

    private static Value Substring(FunctionCall call)
    {
        var text = call.Text(0);
        if (CodePoints.Offset(text, call.Int(1)) is not { } start) return IndexOutOfRangeError(text);
        if ((call.Count == 2 ? text.Length : CodePoints.Offset(text, call.Int(2))) is not { } end) return IndexOutOfRangeError(text);
        return start <= end ? call.ChargeResult(text[start..end]) : new ErrorValue("The substring ends before it starts");
    }

    private static ErrorValue IndexOutOfRangeError(string text) =>
        new(() => $"The index is outside a string of {CodePoints.Count(text)} characters");

    private static string SwitchCase(string text, Func<char, bool> shouldSwitch) => string.Create(text.Length, text, (to, from) =>
    {
        for (var i = 0; i < to.Length; i++) to[i] = shouldSwitch(from[i]) ? (char)(from[i] ^ ('a' - 'A')) : from[i];
    });

    // Returns the offsets of non-overlapping matches. The empty string matches before each character and at the end.
    private static IEnumerable<int> Occurrences(string text, string part, StepBudget budget)
    {
        budget.ChargeSearch(text, part);
        for (var at = 0; at <= text.Length && (at = text.IndexOf(part, at, Ordinal)) >= 0;)
        {
            budget.Spend(2);
            yield return at;
            at += part.Length > 0 ? part.Length : CodePoints.Width(text, at);
        }
    }

    private static Value Replace(FunctionCall call)
    {
        // The optional last argument limits the number of replacements. A negative count means no limit.
        var (text, old, replacement, remaining) = (call.Text(0), call.Text(1), call.Text(2), call.Int(3, defaultValue: -1));
        var (result, consumed) = (new StringBuilder(), 0);
        call.Budget.ChargeNewText(text.Length);
        foreach (var at in Occurrences(text, old, call.Budget))
        {
            if (remaining-- == 0) break;
            call.Budget.ChargeNewText(replacement.Length);
            result.Append(text, consumed, at - consumed).Append(replacement);
            consumed = at + old.Length;
        }
        return result.Append(text.AsSpan(consumed)).ToString();
    }

    private static IEnumerable<Value> Split(FunctionCall call)
    {
        // The optional last argument limits the number of parts. A negative count means no limit.
        var (text, separator, remaining, consumed) = (call.Text(0), call.Text(1), call.Int(2, defaultValue: -1), 0);
        if (remaining == 0 || text.Length + separator.Length == 0) yield break;
        foreach (var at in Occurrences(text, separator, call.Budget))
        {
            if (separator.Length == 0 && (at == 0 || at == text.Length)) continue;
            if (--remaining == 0) break;
            yield return call.ChargeResult(text[consumed..at]);
            consumed = at + separator.Length;
        }
        yield return call.ChargeResult(text[consumed..]);
    }

    private static IEnumerable<Value> Lines(FunctionCall call)
    {
        var (text, consumed) = (call.Text(0), 0);
        foreach (var at in Occurrences(text, "\n", call.Budget))
        {
            yield return call.ChargeResult(text[consumed..(at > consumed && text[at - 1] == '\r' ? at - 1 : at)]);
            consumed = at + 1;
        }
        if (consumed < text.Length) yield return call.ChargeResult(text[consumed..]);
    }

    private static Value Join(FunctionCall call)
    {
        var (list, separator, result) = (call.List(0), call.Count == 2 ? call.Text(1) : "", new StringBuilder());
        for (var i = 0; i < list.Count; i++)
        {
            var item = ConversionFunctions.ToText(list[i], call.Budget);
            if (item is not TextValue { Text: var text }) return item;
            call.Budget.ChargeNewText((long)separator.Length + text.Length);
            result.Append(i == 0 ? "" : separator).Append(text);
        }
        return result.ToString();
    }

    private static string Quote(string text)
    {
        var result = new StringBuilder("\"");
        foreach (var character in text)
        {
            var escape = "\a\b\f\n\r\t\v\\\"".IndexOf(character);
            if (escape < 0) result.Append(character);
            else result.Append('\\').Append("abfnrtv\\\""[escape]);
        }
        return result.Append('"').ToString();
    }
}
