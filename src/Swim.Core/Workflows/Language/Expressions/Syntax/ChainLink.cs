namespace Swim.Core.Workflows;

/// <summary>
/// One operation in a <see cref="ChainNode"/> of an expression, such as <c>+ 2</c>, <c>[0]</c> or <c>.size()</c>. It is applied to the
/// value that the chain has produced so far. <c>At</c> is its index in the expression's text, for error messages.
/// </summary>
internal abstract record ChainLink(int At)
{
    /// <summary>True if the operation is also applied to an <c>ErrorValue</c>. Otherwise it is skipped, and the error propagates.</summary>
    public virtual bool HandlesErrors => false;

    public abstract Value Apply(Value value, EvaluationContext evaluation);
}

/// <summary>The operator <c>!</c> or a unary <c>-</c>.</summary>
internal sealed record UnaryLink(int At, string Symbol) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation) => Operators.Unary(Symbol, value);
}

/// <summary>An arithmetic or comparison operator with its right operand.</summary>
internal sealed record BinaryLink(int At, string Symbol, SyntaxNode Right) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        var right = evaluation.Evaluate(Right);
        return right is ErrorValue ? right : Operators.Binary(Symbol, value, right, evaluation.Budget);
    }
}

/// <summary>
/// The operator <c>||</c> or <c>&amp;&amp;</c>. <c>Decisive</c> is the operand value that determines the result, which is true for
/// <c>||</c>. As CEL specifies, that value on either side wins even over an error on the other side.
/// </summary>
internal sealed record LogicLink(int At, bool Decisive, SyntaxNode Right) : ChainLink(At)
{
    public override bool HandlesErrors => true;

    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        if (value is BoolValue left && left.IsTrue == Decisive) return value;
        var other = evaluation.Evaluate(Right);
        if (other is BoolValue right && (right.IsTrue == Decisive || value is BoolValue)) return other;
        return ErrorValue.WrongType(Decisive ? "'||'" : "'&&'", ValueKinds.Bool, value is BoolValue ? other : value);
    }
}

/// <summary>An index or field access, <c>[key]</c> or <c>.name</c>.</summary>
internal sealed record IndexLink(int At, SyntaxNode Key) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        var key = evaluation.Evaluate(Key);
        return key is ErrorValue ? key : Operators.Index(value, key);
    }
}

/// <summary>The last access in a <c>has()</c> macro, which tests whether the field exists.</summary>
internal sealed record HasLink(int At, SyntaxNode Key) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        var key = evaluation.Evaluate(Key);
        return key is ErrorValue ? key : Operators.Index(value, key) switch
        {
            ErrorValue { IsMissing: true } => BoolValue.False,
            ErrorValue failure => failure,
            _ => BoolValue.True,
        };
    }
}

/// <summary>The <c>default()</c> macro, which replaces a null or a missing field with the fallback.</summary>
internal sealed record DefaultLink(int At, SyntaxNode Fallback) : ChainLink(At)
{
    public override bool HandlesErrors => true;

    public override Value Apply(Value value, EvaluationContext evaluation) =>
        value is NullValue or ErrorValue { IsMissing: true } ? evaluation.Evaluate(Fallback) : value;
}

/// <summary>A function call whose first argument is the chain's value.</summary>
internal sealed record CallLink(int At, Function Function, SyntaxNode[] OtherArguments) : ChainLink(At)
{
    public override Value Apply(Value value, EvaluationContext evaluation)
    {
        evaluation.Budget.Spend(OtherArguments.Length);
        var arguments = new Value[1 + OtherArguments.Length];
        arguments[0] = value;
        for (var i = 0; i < OtherArguments.Length; i++)
        {
            if ((arguments[i + 1] = evaluation.Evaluate(OtherArguments[i])) is ErrorValue failure) return failure;
        }
        if (Function.IsVariadic && OtherArguments.Length > 0) arguments = [new ListValue(arguments, evaluation.Budget)];
        return Function.Invoke(new FunctionCall(arguments, evaluation.Budget, evaluation.Patterns));
    }
}
