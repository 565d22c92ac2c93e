namespace Swim.Core.Workflows.Expressions;

/// <summary>Ends parsing or evaluating at once. It is thrown at most once a call and never leaves <see cref="Expression"/>.</summary>
internal sealed class ExpressionException(string message) : Exception(message)
{
    /// <summary>A fault at an index of the text. A hint is a sentence that begins with a space.</summary>
    public static ExpressionException At(int index, string cause, string hint = "") => new(Sentence(index, cause, hint));

    public static string Sentence(int index, string cause, string hint) => $"{cause} (character {index + 1}).{hint}";
}
