namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>A cursor over the tokens of an expression, for the parser. Reading past the end keeps returning the end token.</summary>
internal sealed class TokenReader(List<Token> tokens)
{
    private int _at;

    public Token Next => Peek(0);

    public Token Peek(int ahead) => tokens[Math.Clamp(_at + ahead, 0, tokens.Count - 1)];

    public Token Take()
    {
        _at++;
        return Peek(-1);
    }

    public bool TryTake(string symbol)
    {
        if (Next.Text != symbol) return false;
        _at++;
        return true;
    }

    public void Expect(string symbol)
    {
        if (!TryTake(symbol)) throw Unexpected($"'{symbol}'");
    }

    public Token ExpectWord(string wanted) => Next.Kind == TokenKind.Word ? Take() : throw Unexpected(wanted);

    public ExpressionException Unexpected(string wanted) =>
        Next.Fault($"Expected {wanted}{(_at > 0 ? " after " + Peek(-1).Shown : "")}, but found {Next.Shown}", Hints.For(Next.Text));
}
