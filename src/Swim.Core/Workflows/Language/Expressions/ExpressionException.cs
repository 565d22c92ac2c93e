namespace Swim.Core.Workflows;

/// <summary>
/// Aborts the parsing or evaluation of an expression. It is thrown at most once per call, and <see cref="Expression"/> always catches it.
/// </summary>
internal sealed class ExpressionException(Wording error) : Exception(error.ToString())
{
    public Wording Error => error;

    /// <summary>Creates an exception for an error at an index in the expression's text. A hint must start with a space.</summary>
    public static ExpressionException At(int index, string cause, Wording? hint = null) => new(FormatMessage(index, cause, hint ?? ""));

    public static Wording FormatMessage(int index, string cause, Wording hint) => $"{cause} (character {index + 1})." + hint;
}
