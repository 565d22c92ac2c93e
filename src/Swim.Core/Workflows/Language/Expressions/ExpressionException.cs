using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Expressions;

/// <summary>Ends parsing or evaluating at once. It is thrown at most once a call and never leaves <see cref="Expression"/>.</summary>
internal sealed class ExpressionException(Wording fault) : Exception(fault.ToString())
{
    public Wording Fault => fault;

    /// <summary>A fault at an index of the text. A hint begins with a space.</summary>
    public static ExpressionException At(int index, string cause, Wording? hint = null) => new(Sentence(index, cause, hint ?? ""));

    public static Wording Sentence(int index, string cause, Wording hint) => $"{cause} (character {index + 1})." + hint;
}
