using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>A comparison of <c>$STATE[task]</c> with a string literal in an expression.</summary>
internal readonly record struct StateTest(string Task, bool IsEqual, string State);

/// <summary>
/// Finds likely mistakes in a syntactically valid expression, such as a misspelled task state or a variable inside quotes. It works on
/// tokens, and runs when a document is submitted.
/// </summary>
internal sealed partial class ExpressionLinter(string text)
{
    private const string StateMarker = "$STATE[";

    private static readonly string[] States = ["SUCCEEDED", "FAILED", "CANCELLED", "SKIPPED"];

    // The tokens that can precede and follow a comparison without being part of its operands.
    private static readonly string[] PrecedingTokens = ["(", "[", ",", "&&", "||", "?", ":"];
    private static readonly string[] FollowingTokens = ["", ")", "]", "}", ",", "&&", "||", "?", ":"];

    private readonly List<Token> _tokens = Lexer.Read(text);

    /// <summary>
    /// Returns an error for each comparison whose result is always the same. <c>$STATE[a] != ''</c> is allowed, because it is a way to wait
    /// for a task to finish.
    /// </summary>
    public IEnumerable<Wording> FindErrors() =>
        StateTests().Select(static test => test.State).Except([.. States, ""]).Select(UnknownStateMessage)
        .Concat(Comparisons()
            .Where(static comparison => HasVariable(comparison.Left) && comparison.Right.Kind is TokenKind.String or TokenKind.Number)
            .Select(static comparison => new Wording(QuotedVariableMessage(comparison.Left))));

    /// <summary>
    /// Returns a warning for each string literal that contains a variable. It isn't an error, because the text may be intended.
    /// </summary>
    public IEnumerable<string> FindWarnings() => _tokens.Where(HasVariable).Select(QuotedVariableMessage);

    public IEnumerable<StateTest> StateTests() => Comparisons()
        .Where(static comparison =>
            comparison.Left.Text.StartsWith(StateMarker, StringComparison.Ordinal) && comparison.Right.Kind == TokenKind.String)
        .Select(static comparison =>
            new StateTest(comparison.Left.Text[StateMarker.Length..^1], comparison.IsEqual, StringLiteral.Read(comparison.Right)));

    // Returns the comparisons between two single tokens, with equality tests in both operand orders. 'x in [...]' counts as one comparison
    // for each item.
    private IEnumerable<(Token Left, bool IsEqual, Token Right)> Comparisons() => Enumerable.Range(0, Math.Max(0, _tokens.Count - 3))
        .Where(at => at == 0 || PrecedingTokens.Contains(_tokens[at - 1].Text)).SelectMany(ComparisonsAt);

    private IEnumerable<(Token Left, bool IsEqual, Token Right)> ComparisonsAt(int at)
    {
        var (left, sign, right) = (_tokens[at], _tokens[at + 1].Text, _tokens[at + 2]);
        if (sign is "==" or "!=" && FollowingTokens.Contains(_tokens[at + 3].Text))
            return [(left, sign == "==", right), (right, sign == "==", left)];
        if (sign != "in" || right.Text != "[") return [];
        var list = _tokens.Skip(at + 3).TakeWhile(static token => token.Kind == TokenKind.String || token.Text == ",").ToList();
        var end = at + 3 + list.Count;
        return _tokens[end].Text == "]" && FollowingTokens.Contains(_tokens[end + 1].Text) ? list.Select(item => (left, true, item)) : [];
    }

    private static bool HasVariable(Token token) => token.Kind == TokenKind.String && VariablePattern().IsMatch(token.Text);

    private static string QuotedVariableMessage(Token token) =>
        $"{DocumentPath.Shorten(token.Text)} is text, since a variable in quotes is not replaced: write it outside the quotes.";

    private static Wording UnknownStateMessage(string word) =>
        $"$STATE is never '{DocumentPath.Shorten(word)}': it is one of {string.Join(", ", States)}." + Wording.Near(word, States);

    [GeneratedRegex(@"\$(?:(?:OUTPUT|STATE)\[|(?:INPUT|RUN|ITEM|INDEX|ERROR|RESULTS|GROUP)\b)", RegexOptions.CultureInvariant)]
    private static partial Regex VariablePattern();
}
