using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// Implements SWIM010, which finds waits for a signal whose result a workflow method never reads. Such a wait stays open and consumes a
/// signal. A wait that loses a <c>Task.WhenAny</c> race is harmless, unless the method then waits for the same event again.
/// </summary>
internal static class AbandonedWaits
{
    public static bool IsWait(ISymbol? member) => member?.Name is "WaitForAsync" or "TryWaitForAsync";

    /// <summary>Returns the advice for an abandoned wait, or null if the wait is read or the code is too complex to analyze.</summary>
    public static string? RemedyFor(IInvocationOperation wait)
    {
        if (wait.Consumer() is IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation }) return "Await it";
        return IsRepeatedAfterLosing(wait)
            ? "Pass it a token, and cancel that right after Task.WhenAny"
            : null;
    }

    private static bool IsRepeatedAfterLosing(IInvocationOperation wait)
    {
        // A timeout or a token can end the wait, and a computed event can differ each time, so those waits are accepted.
        if (wait.Arguments.Count(static argument => argument.ArgumentKind == ArgumentKind.Explicit) > 1) return false;
        if (wait.Argument(0).Member() is not IFieldSymbol { IsStatic: true, IsReadOnly: true } eventField) return false;
        if (Race.Of(wait) is not { } race) return false;

        var model = wait.SemanticModel!;
        var path = race.AfterLosing().TakeWhile(static statement => statement is not ContinueStatementSyntax).ToList();
        foreach (var statement in path)
        {
            if (race.UsesWait(statement)) return false;
            if (!statement.Contains(wait.Syntax) && WaitsFor(eventField, statement, model)) return true;
            if (statement.DescendantNodesAndSelf().Any(IsExit)) return false;
        }

        // The wait is repeated if the enclosing loop runs again, which is certain only if losing the race doesn't change the loop's
        // condition.
        var conditions = race.Block.DescendantNodes().OfType<IfStatementSyntax>().Select(static ifStatement => ifStatement.Condition);
        var written = path.Concat<SyntaxNode>(conditions).SelectMany(code => model.AnalyzeDataFlow(code).WrittenInside).ToList();
        return race.Block.Parent switch
        {
            CommonForEachStatementSyntax => true,
            ForStatementSyntax loop => loop.Condition is null || IsUnchanged(loop.Condition, written, model),
            WhileStatementSyntax loop => IsUnchanged(loop.Condition, written, model),
            DoStatementSyntax loop => IsUnchanged(loop.Condition, written, model),
            _ => false,
        };
    }

    private static bool WaitsFor(IFieldSymbol eventField, StatementSyntax statement, SemanticModel model) =>
        statement is ExpressionStatementSyntax or LocalDeclarationStatementSyntax or ReturnStatementSyntax
        && model.GetOperation(statement).Descendants().Any(use => IsWait(use.Member()) && eventField.Is(use.Argument(0).Member()));

    private static bool IsExit(SyntaxNode node) => node.Kind() is SyntaxKind.ReturnStatement or SyntaxKind.BreakStatement
        or SyntaxKind.ThrowStatement or SyntaxKind.ThrowExpression or SyntaxKind.GotoStatement or SyntaxKind.YieldBreakStatement;

    private static bool IsUnchanged(ExpressionSyntax condition, List<ISymbol> written, SemanticModel model) =>
        condition.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>()
            .Select(identifier => model.GetSymbolInfo(identifier).Symbol)
            .All(symbol => symbol is ILocalSymbol or IParameterSymbol or IFieldSymbol { IsConst: true } && !written.Exists(symbol.Is));
}
