using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>Finds jobs, schedules and steps whose lambda calls a method that is certain to have no handler name.</summary>
internal static class MissingAttributes
{
    private const string Remedy = "Add [SwimTask(\"pool:name\")] to the method, or [SwimWorkflow(\"name\")] if it is a workflow method";

    public static void Check(OperationAnalysisContext context)
    {
        var lambda = (IAnonymousFunctionOperation)context.Operation;
        if (!NamesHandler(lambda) || CallIn(lambda.Body) is not { } call || MayHaveAttribute(call)) return;
        context.ReportDiagnostic(
            Diagnostic.Create(Rules.MissingAttribute, call.Syntax.GetLocation(), $"'{call.TargetMethod.ShortName()}'", Remedy));
    }

    // Swim's other expression parameters select values. An enclosing expression tree, such as the setup of a mock, never runs.
    private static bool NamesHandler(IAnonymousFunctionOperation lambda) =>
        lambda.Ancestors().FirstOrDefault(static outer => outer is not (IConversionOperation or IDelegateCreationOperation))
            is IArgumentOperation { Parameter: { Name: "call" or "job" or "undo" } parameter } argument
        && parameter.ContainingAssembly?.Name is "Swim.Client" or "Swim.EntityFrameworkCore"
        && IsExpressionTree(parameter.Type)
        && !argument.Ancestors().Any(static outer => outer is IAnonymousFunctionOperation && IsExpressionTree(outer.Parent?.Type));

    private static bool IsExpressionTree(ITypeSymbol? type) =>
        type.FullName() is "System.Linq.Expressions.Expression" or "System.Linq.Expressions.LambdaExpression";

    private static IInvocationOperation? CallIn(IOperation? body) =>
        body is IBlockOperation or IReturnOperation or IExpressionStatementOperation or IConversionOperation
            ? CallIn(body.ChildOperations.FirstOrDefault())
            : body as IInvocationOperation;

    private static bool MayHaveAttribute(IInvocationOperation call)
    {
        var method = call.TargetMethod;

        // The attribute may be on an implementation or an override in another project.
        if (method.IsAbstract || method.IsVirtual || method.IsOverride || HasAttribute(method)) return true;
        if (method.IsStatic) return false;
        return call.Instance is not IParameterReferenceOperation { Type: INamedTypeSymbol type }
            || type.AllInterfaces.SelectMany(contract => contract.GetMembers(method.Name)).Any(HasAttribute);
    }

    private static bool HasAttribute(ISymbol method) => method.GetAttributes().Any(static attribute =>
        attribute.AttributeClass.FullName() is "Swim.Client.SwimTaskAttribute" or "Swim.Client.Workflows.SwimWorkflowAttribute");
}
