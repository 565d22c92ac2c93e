using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions.Syntax;

internal enum TokenKind
{
    End,
    Symbol,
    Word,
    Number,
    String,
    Variable,
}

/// <summary>A piece of an expression as it is written, and the index where it begins.</summary>
internal readonly record struct Token(TokenKind Kind, string Text, int At)
{
    public string Shown => Kind == TokenKind.End ? "the end" : $"'{DocumentPath.Shorten(Text)}'";

    public ExpressionException Fault(string cause, Wording? hint = null) => ExpressionException.At(At, cause, hint);
}
