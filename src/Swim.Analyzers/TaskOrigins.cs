using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// A simple data-flow analysis that traces a task back to the expressions that may have created it, through the variables, fields and
/// collections of one method.
/// </summary>
internal static class TaskOrigins
{
    /// <summary>Returns the expression and all expressions whose values may flow into it.</summary>
    public static IEnumerable<IOperation> Of(IOperation expression)
    {
        var visited = new HashSet<IOperation>();
        var pending = new Stack<IOperation>([expression]);
        while (pending.Count > 0)
        {
            var value = pending.Pop();
            if (!visited.Add(value)) continue;
            yield return value;
            foreach (var source in SourcesOf(value)) pending.Push(source);
        }
    }

    /// <summary>Returns the local variable, parameter or field of <c>this</c> that the expression refers to, or null.</summary>
    public static ISymbol? VariableIn(IOperation? expression) => expression switch
    {
        ILocalReferenceOperation local => local.Local,
        IParameterReferenceOperation parameter => parameter.Parameter,
        IFieldReferenceOperation { Instance: IInstanceReferenceOperation } field => field.Field,
        _ => null,
    };

    private static IEnumerable<IOperation> SourcesOf(IOperation value) => value switch
    {
        _ when VariableIn(value) is { } variable =>
            value.Ancestors().Last().Descendants().Select(operation => ValueAssignedTo(variable, operation)).OfType<IOperation>(),
        IInvocationOperation { TargetMethod.Name: "ToArray" } or IInvocationOperation { IsImplicit: true } => value.ChildOperations,
        IAwaitOperation or IAnonymousFunctionOperation { Symbol.IsAsync: true } => [],
        IInvocationOperation call when call.TargetMethod.ContainingType.FullName() != "System.Linq.Enumerable" => [],
        _ => value.ChildOperations,
    };

    private static IOperation? ValueAssignedTo(ISymbol variable, IOperation operation) => operation switch
    {
        IVariableDeclaratorOperation declared when variable.Is(declared.Symbol) => declared.Initializer,
        IAssignmentOperation assigned when Is(variable, assigned.Target) => assigned.Value,
        IInvocationOperation { TargetMethod.Name: "Add" or "AddRange" } add when Is(variable, add.Instance) => add.Argument(0),
        IDeconstructionAssignmentOperation parts => ElementsOf(parts.Target)
            .Zip(ElementsOf(parts.Value), (target, part) => Is(variable, target) ? part : null)
            .FirstOrDefault(static part => part is not null),
        _ => null,
    };

    private static IEnumerable<IOperation> ElementsOf(IOperation tuple) => tuple switch
    {
        IDeclarationExpressionOperation or IConversionOperation => tuple.ChildOperations.SelectMany(ElementsOf),
        ITupleOperation => tuple.ChildOperations,
        _ => [tuple],
    };

    private static bool Is(ISymbol variable, IOperation? operation) => variable.Is(VariableIn(operation));
}
