using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>A part of a parsed expression that has a value.</summary>
internal abstract record Term
{
    /// <summary>Only for <see cref="Evaluation.Of"/>, which counts the step.</summary>
    public abstract Value Evaluate(Evaluation evaluation);
}

internal sealed record Literal(Value Value) : Term
{
    public override Value Evaluate(Evaluation evaluation) => Value;
}

internal sealed record Variable(int Slot) : Term
{
    public override Value Evaluate(Evaluation evaluation) => evaluation.Variable(Slot);
}

internal sealed record Local(int Slot) : Term
{
    public override Value Evaluate(Evaluation evaluation) => evaluation.Locals[Slot];
}

internal sealed record ListTerm(Term[] Items) : Term
{
    public override Value Evaluate(Evaluation evaluation) => ListValue.Collect(Items.Select(evaluation.Of), evaluation.Budget);
}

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

/// <summary><c>a ? b : c ? d : e</c>.</summary>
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

/// <summary>A value and what is done to it in turn: <c>a.b[0].f()</c>, <c>1 + 2 - 3</c>. Flat, so its length costs no stack.</summary>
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
