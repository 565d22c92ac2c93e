using Swim.Core.Workflows.Expressions.Functions;
using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>One operation of a <see cref="Chain"/>, at an index of the text.</summary>
internal abstract record Link(int At)
{
    /// <summary>False when a failure passes it by.</summary>
    public virtual bool SeesFailures => false;

    public abstract Value Apply(Value value, Evaluation evaluation);
}

internal sealed record UnaryLink(int At, string Symbol) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation) => Operators.Unary(Symbol, value);
}

internal sealed record BinaryLink(int At, string Symbol, Term Right) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        var right = evaluation.Of(Right);
        return right is Failure ? right : Operators.Binary(Symbol, value, right, evaluation.Budget);
    }
}

/// <summary>"Or" and "and". The decisive value on either side wins, also over a failure on the other.</summary>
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

/// <summary><c>[key]</c> and <c>.name</c>.</summary>
internal sealed record IndexLink(int At, Term Key) : Link(At)
{
    public override Value Apply(Value value, Evaluation evaluation)
    {
        var key = evaluation.Of(Key);
        return key is Failure ? key : Operators.Index(value, key);
    }
}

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

internal sealed record DefaultLink(int At, Term Fallback) : Link(At)
{
    public override bool SeesFailures => true;

    public override Value Apply(Value value, Evaluation evaluation) =>
        value is NullValue or Failure { IsMissing: true } ? evaluation.Of(Fallback) : value;
}

/// <summary>A call with the value as its first argument.</summary>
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
