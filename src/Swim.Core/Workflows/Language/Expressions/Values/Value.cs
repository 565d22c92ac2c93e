namespace Swim.Core.Workflows;

/// <summary>The base type of the run-time values in a CEL expression. <see cref="ValueOrder"/> compares them.</summary>
internal abstract class Value
{
    public abstract ValueKinds Kind { get; }

    /// <summary>The document node that the value was read from, or null if the value was computed.</summary>
    public DocumentNode? Source { get; init; }

    public static implicit operator Value(bool value) => value ? BoolValue.True : BoolValue.False;

    public static implicit operator Value(long value) => new IntValue(value);

    public static implicit operator Value(double value) => new DoubleValue(value);

    public static implicit operator Value(string value) => new TextValue(value);

    public bool Is(ValueKinds kinds) => (Kind & kinds) != 0;

    public string Describe() => Kind.Describe();

    /// <summary>Wraps a document node. The contents of a list or map are converted only when they are accessed.</summary>
    public static Value Of(DocumentNode node, StepBudget budget) => node.Kind switch
    {
        DocumentKind.Boolean => new BoolValue(node.IsTrue) { Source = node },
        DocumentKind.Number => NumberText.Read(node, budget),
        DocumentKind.Text => new TextValue(node.Written) { Source = node },
        DocumentKind.List => new ListValue(node, budget),
        DocumentKind.Map => new MapValue(node, budget),
        _ => new NullValue { Source = node },
    };
}

internal sealed class NullValue : Value
{
    public override ValueKinds Kind => ValueKinds.Null;
}

internal sealed class BoolValue(bool isTrue) : Value
{
    public static readonly BoolValue True = new(true);
    public static readonly BoolValue False = new(false);

    public override ValueKinds Kind => ValueKinds.Bool;

    public bool IsTrue => isTrue;
}

internal abstract class NumberValue : Value
{
    /// <summary>The value as the nearest double.</summary>
    public abstract double Real { get; }
}

internal sealed class IntValue(long integer) : NumberValue
{
    public override ValueKinds Kind => ValueKinds.Int;

    public long Integer => integer;

    public override double Real => integer;

    /// <summary>Returns an int, or an error if the number doesn't fit in 64 bits.</summary>
    public static Value Checked(Int128 integer) =>
        integer >= long.MinValue && integer <= long.MaxValue
            ? new IntValue((long)integer)
            : new ErrorValue("The number is too large for an int");
}

internal sealed class DoubleValue(double real) : NumberValue
{
    public override ValueKinds Kind => ValueKinds.Double;

    public override double Real => real;
}

internal sealed class TextValue(string text) : Value
{
    public override ValueKinds Kind => ValueKinds.Text;

    public string Text => text;
}
