namespace Swim.Core.Workflows;

/// <summary>The kind of a <c>Token</c> in an expression.</summary>
internal enum TokenKind
{
    End,
    Symbol,
    Word,
    Number,
    String,
    Variable,
}

/// <summary>One token of an expression, with its text as written and the index at which it starts.</summary>
internal readonly record struct Token(TokenKind Kind, string Text, int At)
{
    public string DisplayText => Kind == TokenKind.End ? "the end" : $"'{DocumentPath.Shorten(Text)}'";

    public ExpressionException Error(string cause, Wording? hint = null) => ExpressionException.At(At, cause, hint);
}
