using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>Helpers for navigating Roslyn operation trees.</summary>
internal static class OperationExtensions
{
    /// <summary>Returns the member that the operation calls, reads or converts to a delegate.</summary>
    public static ISymbol? Member(this IOperation? operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IObjectCreationOperation creation => creation.Constructor,
        IMemberReferenceOperation reference => reference.Member,
        _ => null,
    };

    public static IOperation? Receiver(this IOperation? operation) => operation switch
    {
        IInvocationOperation call => call.Instance,
        IMemberReferenceOperation reference => reference.Instance,
        _ => null,
    };

    public static ImmutableArray<IArgumentOperation> Arguments(this IOperation operation) => operation switch
    {
        IInvocationOperation call => call.Arguments,
        IObjectCreationOperation creation => creation.Arguments,
        _ => [],
    };

    /// <summary>
    /// Returns the argument for the parameter at the given position, regardless of the order in which the arguments are written.
    /// </summary>
    public static IOperation? Argument(this IOperation operation, int position) =>
        operation.Arguments().FirstOrDefault(argument => argument.Parameter?.Ordinal == position)?.Value;

    /// <summary>Returns the operation that consumes this value, skipping conversions.</summary>
    public static IOperation? Consumer(this IOperation operation) =>
        operation.Ancestors().FirstOrDefault(static outer => outer is not (IConversionOperation or IDelegateCreationOperation));

    public static IEnumerable<IOperation> Ancestors(this IOperation operation)
    {
        for (var outer = operation.Parent; outer is not null; outer = outer.Parent) yield return outer;
    }

    /// <summary>Returns the innermost lambda or local function, which may be the operation itself.</summary>
    public static IMethodSymbol? EnclosingFunction(this IOperation operation)
    {
        for (var outer = operation; outer is not null; outer = outer.Parent)
        {
            if (outer is IAnonymousFunctionOperation lambda) return lambda.Symbol;
            if (outer is ILocalFunctionOperation function) return function.Symbol;
        }

        return null;
    }
}
