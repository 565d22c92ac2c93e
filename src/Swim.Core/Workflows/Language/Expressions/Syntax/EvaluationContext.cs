namespace Swim.Core.Workflows;

/// <summary>
/// Holds the mutable state of one evaluation of an <c>Expression</c>: its budget, and the values of variables. The syntax tree itself is
/// immutable, so it can be shared.
/// </summary>
internal sealed class EvaluationContext(
    IReadOnlyList<ExpressionVariable> variables, Func<ExpressionVariable, DocumentNode> readVariable, Func<long, bool>? canAllocate)
{
    private const int FailureSteps = 6;

    private readonly Value?[] _variables = new Value?[variables.Count];

    public StepBudget Budget { get; } = new(canAllocate);

    public PatternCache Patterns => field ??= new PatternCache(Budget);

    /// <summary>The current values of the loop variables, by slot. Each nesting level has at most two.</summary>
    public Value[] Locals => field ??= new Value[2 * ExpressionLimits.LevelsMax];

    /// <summary>Returns the value of a variable such as <c>$INPUT</c>, which is read on first use.</summary>
    public Value Variable(int slot) => _variables[slot] ??= Value.Of(readVariable(variables[slot]), Budget);

    public Value Evaluate(SyntaxNode node)
    {
        Budget.Spend(1);
        return node.Evaluate(this);
    }

    /// <summary>If the value is an error without a position, sets its position in the expression's text. Returns the value.</summary>
    public Value WithPosition(Value value, int position)
    {
        if (value is not ErrorValue { At: null } failure) return value;
        Budget.Spend(FailureSteps);
        failure.At = position;
        return failure;
    }
}
