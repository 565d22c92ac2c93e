namespace Swim.Core.Workflows;

/// <summary>A node in the syntax tree of a parsed CEL expression. Nodes are immutable, and evaluate to a <c>Value</c>.</summary>
internal abstract record SyntaxNode
{
    /// <summary>Evaluates the node. Call it only through <see cref="EvaluationContext.Evaluate"/>, which charges the budget.</summary>
    public abstract Value Evaluate(EvaluationContext evaluation);
}

internal sealed record LiteralNode(Value Value) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation) => Value;
}

/// <summary>A document variable, such as <c>$INPUT</c> or <c>$OUTPUT[task]</c>.</summary>
internal sealed record VariableNode(int Slot) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation) => evaluation.Variable(Slot);
}

/// <summary>The variable of a looping macro, such as <c>x</c> in <c>list.all(x, x &gt; 0)</c>.</summary>
internal sealed record LocalNode(int Slot) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation) => evaluation.Locals[Slot];
}

/// <summary>A list literal.</summary>
internal sealed record ListNode(SyntaxNode[] Items) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation) => ListValue.Collect(Items.Select(evaluation.Evaluate), evaluation.Budget);
}

/// <summary>A map literal. <c>At</c> is its index in the expression's text, for error messages.</summary>
internal sealed record MapNode(int At, (SyntaxNode Key, SyntaxNode Value)[] Entries) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation)
    {
        evaluation.Budget.ChargeElements(1 + Entries.Length);
        var entries = new (Value, Value)[Entries.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            var key = evaluation.Evaluate(Entries[i].Key);
            var value = key.Is(ValueKinds.Key) ? evaluation.Evaluate(Entries[i].Value) : ErrorValue.WrongType("A key", ValueKinds.Key, key);
            if (value is ErrorValue) return evaluation.WithPosition(value, At);
            entries[i] = (key, value);
        }
        return evaluation.WithPosition(MapValue.Create(entries, evaluation.Budget), At);
    }
}

/// <summary>A series of conditional operators, such as <c>a ? b : c ? d : e</c>.</summary>
internal sealed record ConditionalNode((SyntaxNode If, int At, SyntaxNode Then)[] Branches, SyntaxNode Otherwise) : SyntaxNode
{
    public override Value Evaluate(EvaluationContext evaluation)
    {
        foreach (var (condition, at, then) in Branches)
        {
            var value = evaluation.Evaluate(condition);
            if (value is not BoolValue boolean) return evaluation.WithPosition(ErrorValue.WrongType("'?'", ValueKinds.Bool, value), at);
            if (boolean.IsTrue) return evaluation.Evaluate(then);
        }
        return evaluation.Evaluate(Otherwise);
    }
}

/// <summary>
/// A value followed by operations that are applied in order, such as <c>a.b[0].f()</c> or <c>1 + 2 - 3</c>. The operations are a flat list,
/// so a long chain can't overflow the stack.
/// </summary>
internal sealed record ChainNode(SyntaxNode First, ChainLink[] Links) : SyntaxNode
{
    public static SyntaxNode Of(SyntaxNode first, List<ChainLink> links) => links.Count == 0 ? first : new ChainNode(first, [.. links]);

    public override Value Evaluate(EvaluationContext evaluation)
    {
        evaluation.Budget.Spend(Links.Length);
        var value = evaluation.Evaluate(First);
        foreach (var link in Links)
        {
            if (value is not ErrorValue || link.HandlesErrors) value = evaluation.WithPosition(link.Apply(value, evaluation), link.At);
        }
        return value;
    }
}
