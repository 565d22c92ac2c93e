using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Expressions.Matching;
using Swim.Core.Workflows.Expressions.Values;

namespace Swim.Core.Workflows.Expressions.Syntax;

/// <summary>The state of one evaluation; the terms themselves have none.</summary>
internal sealed class Evaluation(
    IReadOnlyList<ExpressionVariable> variables, Func<ExpressionVariable, DocumentNode> read, Func<long, bool>? mayBuild)
{
    private const int FailureSteps = 6;

    private readonly Value?[] _variables = new Value?[variables.Count];

    public Budget Budget { get; } = new(mayBuild);

    public Patterns Patterns => field ??= new Patterns(Budget);

    /// <summary>What the names of loops stand for. Each level has at most two.</summary>
    public Value[] Locals => field ??= new Value[2 * ExpressionLimits.LevelsMax];

    public Value Variable(int slot) => _variables[slot] ??= Value.Of(read(variables[slot]), Budget);

    public Value Of(Term term)
    {
        Budget.Spend(1);
        return term.Evaluate(this);
    }

    /// <summary>Gives a failure its place, unless it has one.</summary>
    public Value Placed(Value value, int at)
    {
        if (value is not Failure { At: null } failure) return value;
        Budget.Spend(FailureSteps);
        failure.At = at;
        return failure;
    }
}
