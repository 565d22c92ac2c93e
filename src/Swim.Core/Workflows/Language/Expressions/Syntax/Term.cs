using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>A node in the syntax tree of a parsed CEL expression. Nodes are immutable, and evaluate to a <c>Value</c>.</summary>
internal abstract record Term
{
    /// <summary>Evaluates the node. Call it only through <see cref="Evaluation.Of"/>, which charges the budget.</summary>
    public abstract Value Evaluate(Evaluation evaluation);
}

internal sealed record Literal(Value Value) : Term
{
    public override Value Evaluate(Evaluation evaluation) => Value;
}

/// <summary>A document variable, such as <c>$INPUT</c> or <c>$OUTPUT[task]</c>.</summary>
internal sealed record Variable(int Slot) : Term
{
    public override Value Evaluate(Evaluation evaluation) => evaluation.Variable(Slot);
}

/// <summary>The variable of a looping macro, such as <c>x</c> in <c>list.all(x, x &gt; 0)</c>.</summary>
internal sealed record Local(int Slot) : Term
{
    public override Value Evaluate(Evaluation evaluation) => evaluation.Locals[Slot];
}

/// <summary>A list literal.</summary>
internal sealed record ListTerm(Term[] Items) : Term
{
    public override Value Evaluate(Evaluation evaluation) => ListValue.Collect(Items.Select(evaluation.Of), evaluation.Budget);
}

/// <summary>A map literal. <c>At</c> is its index in the expression's text, for error messages.</summary>
internal sealed record MapTerm(int At, (Term Key, Term Value)[] Entries) : Term
{
    public override Value Evaluate(Evaluation evaluation)
    {
        evaluation.Budget.BuildElements(1 + Entries.Length);
        var entries = new (Value, Value)[Entries.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            var key = evaluation.Of(Entries[i].Key);
            var value = key.Is(Kinds.Key) ? evaluation.Of(Entries[i].Value) : Failure.Needs("A key", Kinds.Key, key);
            if (value is Failure) return evaluation.Placed(value, At);
            entries[i] = (key, value);
        }
        return evaluation.Placed(MapValue.Create(entries, evaluation.Budget), At);
    }
}

/// <summary>A series of conditional operators, such as <c>a ? b : c ? d : e</c>.</summary>
internal sealed record Choice((Term If, int At, Term Then)[] Branches, Term Otherwise) : Term
{
    public override Value Evaluate(Evaluation evaluation)
    {
        foreach (var (condition, at, then) in Branches)
        {
            var value = evaluation.Of(condition);
            if (value is not BoolValue truth) return evaluation.Placed(Failure.Needs("'?'", Kinds.Bool, value), at);
            if (truth.IsTrue) return evaluation.Of(then);
        }
        return evaluation.Of(Otherwise);
    }
}

/// <summary>
/// A value followed by operations that are applied in order, such as <c>a.b[0].f()</c> or <c>1 + 2 - 3</c>. The operations are a flat list,
/// so a long chain can't overflow the stack.
/// </summary>
internal sealed record Chain(Term First, Link[] Links) : Term
{
    public static Term Of(Term first, List<Link> links) => links.Count == 0 ? first : new Chain(first, [.. links]);

    public override Value Evaluate(Evaluation evaluation)
    {
        evaluation.Budget.Spend(Links.Length);
        var value = evaluation.Of(First);
        foreach (var link in Links)
        {
            if (value is not Failure || link.SeesFailures) value = evaluation.Placed(link.Apply(value, evaluation), link.At);
        }
        return value;
    }
}
