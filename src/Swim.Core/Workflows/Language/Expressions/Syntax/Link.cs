using Swim.Core.Workflows.Expressions.Functions;
using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>
/// One operation in a <see cref="Chain"/> of an expression, such as <c>+ 2</c>, <c>[0]</c> or <c>.size()</c>. It is applied to the value
/// that the chain has produced so far. <c>At</c> is its index in the expression's text, for error messages.
/// </summary>
internal abstract record Link(int At)
{
    /// <summary>True if the operation is also applied to an <c>ErrorValue</c>. Otherwise it is skipped, and the error propagates.</summary>
    public virtual bool SeesFailures => false;

    public abstract Value Apply(Value value, Evaluation evaluation);
}

/// <summary>The operator <c>!</c> or a unary <c>-</c>.</summary>
internal sealed record UnaryLink(int At, string Symbol) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation) => Operators.Unary(Symbol, value);
}

/// <summary>An arithmetic or comparison operator with its right operand.</summary>
internal sealed record BinaryLink(int At, string Symbol, Term Right) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        var right = evaluation.Of(Right);
        return right is Failure ? right : Operators.Binary(Symbol, value, right, evaluation.Budget);
    }
}

/// <summary>
/// The operator <c>||</c> or <c>&amp;&amp;</c>. <c>Decisive</c> is the operand value that determines the result, which is true for
/// <c>||</c>. As CEL specifies, that value on either side wins even over an error on the other side.
/// </summary>
internal sealed record LogicLink(int At, bool Decisive, Term Right) : Link(At)
{
    public override bool SeesFailures => true;

    public override Value Apply(Value value, Evaluation evaluation)
    {
        if (value is BoolValue left && left.IsTrue == Decisive) return value;
        var other = evaluation.Of(Right);
        if (other is BoolValue right && (right.IsTrue == Decisive || value is BoolValue)) return other;
        return Failure.Needs(Decisive ? "'||'" : "'&&'", Kinds.Bool, value is BoolValue ? other : value);
    }
}

/// <summary>An index or field access, <c>[key]</c> or <c>.name</c>.</summary>
internal sealed record IndexLink(int At, Term Key) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        var key = evaluation.Of(Key);
        return key is Failure ? key : Operators.Index(value, key);
    }
}

/// <summary>The last access in a <c>has()</c> macro, which tests whether the field exists.</summary>
internal sealed record HasLink(int At, Term Key) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        var key = evaluation.Of(Key);
        return key is Failure ? key : Operators.Index(value, key) switch
        {
            Failure { IsMissing: true } => BoolValue.False,
            Failure failure => failure,
            _ => BoolValue.True,
        };
    }
}

/// <summary>The <c>default()</c> macro, which replaces a null or a missing field with the fallback.</summary>
internal sealed record DefaultLink(int At, Term Fallback) : Link(At)
{
    public override bool SeesFailures => true;

    public override Value Apply(Value value, Evaluation evaluation) =>
        value is NullValue or Failure { IsMissing: true } ? evaluation.Of(Fallback) : value;
}

/// <summary>A function call whose first argument is the chain's value.</summary>
internal sealed record CallLink(int At, Function Function, Term[] Others) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        evaluation.Budget.Spend(Others.Length);
        var arguments = new Value[1 + Others.Length];
        arguments[0] = value;
        for (var i = 0; i < Others.Length; i++)
        {
            if ((arguments[i + 1] = evaluation.Of(Others[i])) is Failure failure) return failure;
        }
        if (Function.Gathers && Others.Length > 0) arguments = [new ListValue(arguments, evaluation.Budget)];
        return Function.Invoke(new Call(arguments, evaluation.Budget, evaluation.Patterns));
    }
}
