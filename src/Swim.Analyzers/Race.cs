using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// Models an awaited <c>Task.WhenAny</c> from the point of view of one wait that takes part in it and starts in the same block.
/// <c>AbandonedWaits</c> uses it to follow the code that runs if that wait loses.
/// </summary>
internal sealed class Race(BlockSyntax block, StatementSyntax start, SyntaxNode waitArgument, List<ExpressionSyntax> otherArguments)
{
    public BlockSyntax Block => block;

    /// <summary>Returns null unless the first use of the wait is a <c>Task.WhenAny</c>.</summary>
    public static Race? Of(IInvocationOperation wait)
    {
        if (wait.Syntax.FirstAncestorOrSelf<StatementSyntax>()?.Parent is not BlockSyntax block) return null;
        var waitArgument = wait.Syntax.Parent?.Parent is VariableDeclaratorSyntax variable
            ? Mentions(block, variable.Identifier.Text).FirstOrDefault()
            : wait.Syntax;
        if (waitArgument?.Parent?.Parent?.Parent is not InvocationExpressionSyntax { Parent: AwaitExpressionSyntax } call) return null;
        if (wait.SemanticModel!.GetOperation(call).Member()?.ShortName() != "Task.WhenAny") return null;
        if (call.FirstAncestorOrSelf<StatementSyntax>() is not { } start || start.Parent != block) return null;
        if (start is not (IfStatementSyntax or ExpressionStatementSyntax or LocalDeclarationStatementSyntax)) return null;
        return new(block, start, waitArgument,
            [.. call.ArgumentList.Arguments.Select(static argument => argument.Expression).Where(argument => argument != waitArgument)]);
    }

    /// <summary>
    /// Returns the statements from the race to the end of the block, without the branches that run only if the wait has won.
    /// </summary>
    public IEnumerable<StatementSyntax> AfterLosing() => block.Statements.SkipWhile(statement => statement != start).SelectMany(Follow);

    public bool UsesWait(StatementSyntax statement) => Mentions(statement, waitArgument.ToString()).Any(name => name != waitArgument);

    private static IEnumerable<SyntaxNode> Mentions(SyntaxNode code, string variable) =>
        code.DescendantNodes().OfType<IdentifierNameSyntax>().Where(name => name.Identifier.Text == variable);

    private static bool IsSame(SyntaxNode first, SyntaxNode other) => SyntaxFactory.AreEquivalent(first, other);

    private IEnumerable<StatementSyntax> Follow(StatementSyntax? statement) => statement switch
    {
        null => [],
        BlockSyntax inner => inner.Statements.SelectMany(Follow),
        IfStatementSyntax ifStatement when ValueAfterLosing(ifStatement.Condition) is { } isTrue =>
            Follow(isTrue ? ifStatement.Statement : ifStatement.Else?.Statement),
        _ => [statement],
    };

    /// <summary>Evaluates a condition under the assumption that the wait has lost. Returns null if its value is unknown.</summary>
    private bool? ValueAfterLosing(ExpressionSyntax condition) => condition switch
    {
        PrefixUnaryExpressionSyntax not when not.IsKind(SyntaxKind.LogicalNotExpression) => !ValueAfterLosing(not.Operand),
        MemberAccessExpressionSyntax { Name.Identifier.Text: "IsCompleted" or "IsCompletedSuccessfully" } state => HasWon(state.Expression),
        BinaryExpressionSyntax test when test.IsKind(SyntaxKind.EqualsExpression) => HasWon(test.Left) ?? HasWon(test.Right),
        BinaryExpressionSyntax test when test.IsKind(SyntaxKind.NotEqualsExpression) => !(HasWon(test.Left) ?? HasWon(test.Right)),
        _ => null,
    };

    private bool? HasWon(ExpressionSyntax task)
    {
        if (IsSame(task, waitArgument)) return false;
        return otherArguments.Count == 1 && IsSame(task, otherArguments[0]) ? true : null;
    }
}
