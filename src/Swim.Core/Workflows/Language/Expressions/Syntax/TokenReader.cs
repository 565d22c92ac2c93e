namespace Swim.Core.Workflows;

/// <summary>A cursor over the tokens of an expression, for the parser. Reading past the end keeps returning the end token.</summary>
internal sealed class TokenReader(List<Token> tokens)
{
    private int _position;

    public Token Next => Peek(0);

    public Token Peek(int ahead) => tokens[Math.Clamp(_position + ahead, 0, tokens.Count - 1)];

    public Token Take()
    {
        _position++;
        return Peek(-1);
    }

    public bool TryTake(string symbol)
    {
        if (Next.Text != symbol) return false;
        _position++;
        return true;
    }

    public void Expect(string symbol)
    {
        if (!TryTake(symbol)) throw Unexpected($"'{symbol}'");
    }

    public Token ExpectWord(string expected) => Next.Kind == TokenKind.Word ? Take() : throw Unexpected(expected);

    public ExpressionException Unexpected(string expected) =>
        Next.Error($"Expected {expected}{(_position > 0 ? " after " + Peek(-1).DisplayText : "")}, but found {Next.DisplayText}",
            SyntaxHints.For(Next.Text));
}
