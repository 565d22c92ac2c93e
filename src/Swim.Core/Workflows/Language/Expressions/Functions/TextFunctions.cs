using System.Text;
using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Functions;

/// <summary>
/// The string functions of the expression language: those of CEL and its string extension, and <c>lines</c>. Indexes count Unicode code
/// points, and each function charges its work to the evaluation's <c>StepBudget</c>.
/// </summary>
internal static class TextFunctions
{
    private const Kinds Text = Kinds.Text;
    private const StringComparison Ordinal = StringComparison.Ordinal;

    public static readonly Function[] All =
    [
        new("contains", [Text, Text], Contains),
        new("startsWith", [Text, Text], call => call.Text(0).StartsWith(call.Text(1), Ordinal)),
        new("endsWith", [Text, Text], call => call.Text(0).EndsWith(call.Text(1), Ordinal)),
        new("matches", [Text, Text], call => call.Patterns.Match(call.Text(0), call.Text(1))),
        new("charAt", [Text, Kinds.Int], CharAt),
        new("indexOf", [Text, Text, Kinds.Int], call => IndexOf(call, last: false)) { Optional = 1 },
        new("lastIndexOf", [Text, Text, Kinds.Int], call => IndexOf(call, last: true)) { Optional = 1 },
        new("substring", [Text, Kinds.Int, Kinds.Int], Substring) { Optional = 1 },
        new("lowerAscii", [Text], call => call.Built(SwitchCase(call.Text(0), char.IsAsciiLetterUpper))),
        new("upperAscii", [Text], call => call.Built(SwitchCase(call.Text(0), char.IsAsciiLetterLower))),
        new("trim", [Text], call => call.Built(call.Text(0).Trim())),
        new("replace", [Text, Text, Text, Kinds.Int], Replace) { Optional = 1 },
        new("split", [Text, Text, Kinds.Int], call => ListValue.Collect(Split(call), call.Budget)) { Optional = 1 },
        new("lines", [Text], call => ListValue.Collect(Lines(call), call.Budget)),
        new("join", [Kinds.List, Text], Join) { Optional = 1 },
        new("format", [Text, Kinds.List], call => new Formatter(call.Budget).Format(call.Text(0), call.List(1))),
        new("strings.quote", [Text], call => call.Built(Quote(call.Text(0)))),
    ];

    private static Value Contains(Call call)
    {
        call.Budget.Search(call.Text(0), call.Text(1));
        return call.Text(0).Contains(call.Text(1), Ordinal);
    }

    private static Value CharAt(Call call)
    {
        var text = call.Text(0);
        if (CodePoints.Offset(text, call.Int(1)) is not { } at) return Outside(text);
        return at == text.Length ? "" : text.Substring(at, CodePoints.Width(text, at));
    }

    private static Value IndexOf(Call call, bool last)
    {
        var (text, part) = (call.Text(0), call.Text(1));
        call.Budget.Search(text, part);
        if ((last && call.Count == 2 ? text.Length : CodePoints.Offset(text, call.Int(2))) is not { } from) return Outside(text);
        var at = last ? text.AsSpan(0, Math.Min(text.Length, from + part.Length)).LastIndexOf(part) : text.IndexOf(part, from, Ordinal);
        return at < 0 ? -1 : CodePoints.Count(text.AsSpan(0, at));
    }

    private static Value Substring(Call call)
    {
        var text = call.Text(0);
        if (CodePoints.Offset(text, call.Int(1)) is not { } start) return Outside(text);
        if ((call.Count == 2 ? text.Length : CodePoints.Offset(text, call.Int(2))) is not { } end) return Outside(text);
        return start <= end ? call.Built(text[start..end]) : new Failure("The substring ends before it starts");
    }

    private static Failure Outside(string text) => new(() => $"The index is outside a string of {CodePoints.Count(text)} characters");

    private static string SwitchCase(string text, Func<char, bool> switches) => string.Create(text.Length, text, (to, from) =>
    {
        for (var i = 0; i < to.Length; i++) to[i] = switches(from[i]) ? (char)(from[i] ^ ('a' - 'A')) : from[i];
    });

    // Returns the offsets of non-overlapping matches. The empty string matches before each character and at the end.
    private static IEnumerable<int> Occurrences(string text, string part, Budget budget)
    {
        budget.Search(text, part);
        for (var at = 0; at <= text.Length && (at = text.IndexOf(part, at, Ordinal)) >= 0;)
        {
            budget.Spend(2);
            yield return at;
            at += part.Length > 0 ? part.Length : CodePoints.Width(text, at);
        }
    }

    private static Value Replace(Call call)
    {
        var (text, old, replacement, left) = (call.Text(0), call.Text(1), call.Text(2), call.Int(3, absent: -1));
        var (result, done) = (new StringBuilder(), 0);
        call.Budget.BuildText(text.Length);
        foreach (var at in Occurrences(text, old, call.Budget))
        {
            if (left-- == 0) break;
            call.Budget.BuildText(replacement.Length);
            result.Append(text, done, at - done).Append(replacement);
            done = at + old.Length;
        }
        return result.Append(text.AsSpan(done)).ToString();
    }

    private static IEnumerable<Value> Split(Call call)
    {
        var (text, separator, left, done) = (call.Text(0), call.Text(1), call.Int(2, absent: -1), 0);
        if (left == 0 || text.Length + separator.Length == 0) yield break;
        foreach (var at in Occurrences(text, separator, call.Budget))
        {
            if (separator.Length == 0 && (at == 0 || at == text.Length)) continue;
            if (--left == 0) break;
            yield return call.Built(text[done..at]);
            done = at + separator.Length;
        }
        yield return call.Built(text[done..]);
    }

    private static IEnumerable<Value> Lines(Call call)
    {
        var (text, done) = (call.Text(0), 0);
        foreach (var at in Occurrences(text, "\n", call.Budget))
        {
            yield return call.Built(text[done..(at > done && text[at - 1] == '\r' ? at - 1 : at)]);
            done = at + 1;
        }
        if (done < text.Length) yield return call.Built(text[done..]);
    }

    private static Value Join(Call call)
    {
        var (list, separator, result) = (call.List(0), call.Count == 2 ? call.Text(1) : "", new StringBuilder());
        for (var i = 0; i < list.Count; i++)
        {
            var item = Conversions.ToText(list[i], call.Budget);
            if (item is not TextValue { Text: var text }) return item;
            call.Budget.BuildText((long)separator.Length + text.Length);
            result.Append(i == 0 ? "" : separator).Append(text);
        }
        return result.ToString();
    }

    private static string Quote(string text)
    {
        var result = new StringBuilder("\"");
        foreach (var unit in text)
        {
            var escape = "\a\b\f\n\r\t\v\\\"".IndexOf(unit);
            if (escape < 0) result.Append(unit);
            else result.Append('\\').Append("abfnrtv\\\""[escape]);
        }
        return result.Append('"').ToString();
    }
}
