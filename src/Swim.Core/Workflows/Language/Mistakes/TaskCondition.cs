namespace Swim.Core.Workflows;

/// <summary>
/// A comparison that must hold for a task to run, taken from a <c>when</c> expression. It serves to recognize alternative branches, such as
/// <c>a &gt; 100</c> and <c>a &lt;= 100</c>. An expression that isn't a comparison is compared with <c>true</c>.
/// </summary>
/// <param name="Scope">Identifies the part of the document in which the expression's variables have one meaning.</param>
/// <param name="Left">The left operand, without spaces.</param>
/// <param name="Outcomes">The orders of the two operands in which the comparison holds.</param>
/// <param name="Right">The right operand, without spaces.</param>
/// <param name="IsLiteral">True if the right operand is a literal.</param>
internal sealed record TaskCondition(object Scope, string Left, TaskCondition.Order Outcomes, string Right, bool IsLiteral)
{
    [Flags]
    public enum Order
    {
        None = 0,
        Less = 1,
        Equal = 2,
        Greater = 4,
        Any = Less | Equal | Greater,
    }

    /// <summary>Returns comparisons that all hold if the expression is true.</summary>
    public static IEnumerable<TaskCondition> Of(string expression, object scope)
    {
        var tokens = WithoutParentheses(Lexer.Read(expression).FindAll(static token => token.Kind != TokenKind.End));
        var operators = OuterTokensOf(tokens).ToList();
        var ands = operators.FindAll(at => tokens[at].Text == "&&");
        if (ands.Count == 0 || operators.Exists(at => tokens[at].Text is "||" or "?")) return [Read(tokens, scope)];
        return ands.Prepend(-1).Zip(ands.Append(tokens.Count), (before, end) => tokens[(before + 1)..end]).Append(tokens)
            .Select(part => Read(part, scope));
    }

    /// <summary>Returns true if the two comparisons can't both hold.</summary>
    public bool Excludes(TaskCondition other) => Scope == other.Scope && Left == other.Left && (Right == other.Right
        ? (Outcomes & other.Outcomes) == Order.None
        : IsLiteral && other.IsLiteral && Outcomes == Order.Equal && other.Outcomes == Order.Equal);

    private static TaskCondition Read(List<Token> tokens, object scope)
    {
        tokens = WithoutParentheses(tokens);
        var operators = OuterTokensOf(tokens)
            .Where(at => tokens[at].Text is "&&" or "||" or "?" or "in" || OrderOf(tokens[at]) != Order.None).ToList();
        if (operators is [] && tokens is [{ Text: "!" }, ..] && Read(tokens[1..], scope) is var negated)
            return negated with { Outcomes = Order.Any & ~negated.Outcomes };
        if (operators is not [var sign] || OrderOf(tokens[sign]) == Order.None)
            return new(scope, TextOf(tokens), Order.Equal, "true", IsLiteral: true);
        var right = tokens[(sign + 1)..];
        var isLiteral = right is [{ Kind: TokenKind.String or TokenKind.Number } or { Text: "true" or "false" or "null" }];
        return new(scope, TextOf(tokens[..sign]), OrderOf(tokens[sign]), TextOf(right), isLiteral);
    }

    private static Order OrderOf(Token token) => token.Text switch
    {
        "==" => Order.Equal,
        "!=" => Order.Less | Order.Greater,
        "<" => Order.Less,
        "<=" => Order.Less | Order.Equal,
        ">" => Order.Greater,
        ">=" => Order.Greater | Order.Equal,
        _ => Order.None,
    };

    // Returns the positions of the tokens that no brackets enclose. An opening bracket itself is among them.
    private static IEnumerable<int> OuterTokensOf(List<Token> tokens)
    {
        var depth = 0;
        foreach (var (at, token) in tokens.Index())
        {
            if (depth == 0) yield return at;
            depth += token.Text is "(" or "[" or "{" ? 1 : token.Text is ")" or "]" or "}" ? -1 : 0;
        }
    }

    private static List<Token> WithoutParentheses(List<Token> tokens) =>
        tokens is [{ Text: "(" }, .., { Text: ")" }] && OuterTokensOf(tokens).Count() == 1 ? WithoutParentheses(tokens[1..^1]) : tokens;

    private static string TextOf(List<Token> tokens) => string.Concat(tokens.Select(static token =>
        token.Kind == TokenKind.String ? $"'{StringLiteral.Read(token)}'" : token.Text));
}
