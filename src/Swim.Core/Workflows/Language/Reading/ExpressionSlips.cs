using System.Text.RegularExpressions;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Expressions.Syntax;

namespace Swim.Core.Workflows.Reading;

/// <summary>A comparison of <c>$STATE[task]</c> with a string.</summary>
internal readonly record struct StateTest(string Task, bool IsEqual, string State);

/// <summary>Finds what a well-formed expression says, and its author cannot have meant.</summary>
internal sealed partial class ExpressionSlips(string text)
{
    private const string StateMarker = "$STATE[";

    private static readonly string[] States = ["SUCCEEDED", "FAILED", "CANCELLED", "SKIPPED"];

    // What may stand beside a comparison without taking one of its sides.
    private static readonly string[] Before = ["(", "[", ",", "&&", "||", "?", ":"];
    private static readonly string[] After = ["", ")", "]", "}", ",", "&&", "||", "?", ":"];

    private readonly List<Token> _tokens = Lexer.Read(text);

    /// <summary>Comparisons whose result is always the same. <c>$STATE[a] != ''</c> is a way to wait for a task's end.</summary>
    public IEnumerable<Wording> Faults() => StateTests().Select(static test => test.State).Except([.. States, ""]).Select(NoState)
        .Concat(Comparisons().Where(static one => HasVariable(one.Left) && one.Right.Kind is TokenKind.String or TokenKind.Number)
            .Select(static one => new Wording(InQuotes(one.Left))));

    /// <summary>Strings that hold a variable. They may be meant as text.</summary>
    public IEnumerable<string> Doubts() => _tokens.Where(HasVariable).Select(InQuotes);

    public IEnumerable<StateTest> StateTests() => Comparisons()
        .Where(static one => one.Left.Text.StartsWith(StateMarker, StringComparison.Ordinal) && one.Right.Kind == TokenKind.String)
        .Select(static one => new StateTest(one.Left.Text[StateMarker.Length..^1], one.IsEqual, StringLiteral.Read(one.Right)));

    // Those of two single tokens, each both ways round.
    private IEnumerable<(Token Left, bool IsEqual, Token Right)> Comparisons() => Enumerable.Range(0, Math.Max(0, _tokens.Count - 3))
        .Where(at => at == 0 || Before.Contains(_tokens[at - 1].Text)).SelectMany(ComparisonsAt);

    private IEnumerable<(Token Left, bool IsEqual, Token Right)> ComparisonsAt(int at)
    {
        var (left, sign, right) = (_tokens[at], _tokens[at + 1].Text, _tokens[at + 2]);
        if (sign is "==" or "!=" && After.Contains(_tokens[at + 3].Text)) return [(left, sign == "==", right), (right, sign == "==", left)];
        if (sign != "in" || right.Text != "[") return [];
        var list = _tokens.Skip(at + 3).TakeWhile(static token => token.Kind == TokenKind.String || token.Text == ",").ToList();
        var end = at + 3 + list.Count;
        return _tokens[end].Text == "]" && After.Contains(_tokens[end + 1].Text) ? list.Select(item => (left, true, item)) : [];
    }

    private static bool HasVariable(Token token) => token.Kind == TokenKind.String && Variable().IsMatch(token.Text);

    private static string InQuotes(Token token) =>
        $"{DocumentPath.Shorten(token.Text)} is text, since a variable in quotes is not replaced: write it outside the quotes.";

    private static Wording NoState(string word) =>
        $"$STATE is never '{DocumentPath.Shorten(word)}': it is one of {string.Join(", ", States)}." + Wording.Near(word, States);

    [GeneratedRegex(@"\$(?:(?:OUTPUT|STATE)\[|(?:INPUT|RUN|ITEM|INDEX|ERROR|RESULTS|GROUP)\b)", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();
}
