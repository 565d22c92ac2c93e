using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// Finds steps of a workflow method that compile, but may never run or will block their run (SWIM012 to SWIM014). Code that is too complex
/// to analyze is accepted.
/// </summary>
internal static class StepChecks
{
    private static readonly HashSet<string> HandlerOptions =
    [
        "Attempts", "Backoff", "MaxBackoff", "BackoffPolicy", "JitterPercent", "NonRetryable",
        "AtMostOnce", "Concurrency", "Rate", "LimitBy", "CircuitBreaker",
    ];

    /// <summary>Checks a call to a method of the workflow context, or a message to another workflow.</summary>
    public static IEnumerable<Diagnostic> Check(IInvocationOperation step, ISymbol member)
    {
        if (step.Type.FullName() != BannedMembers.Task) yield break;

        // A message is delivered even if the method returns first.
        if (IsDropped(step) && !WorkflowScope.IsMessage(step))
            yield return Report(Rules.UnawaitedStep, step, "This step", "Await it before the method returns");
        if (IsInCleanup(step, member) && CleanupRemedy(step) is { } remedy)
            yield return Report(Rules.SkippedCleanup, step, "This step", remedy);

        foreach (var option in Options(step) ?? [])
        {
            if (option.Target.Member()?.Name is { } name && HandlerOptions.Contains(name) && IsSet(option) && IsChild(step))
                yield return Report(Rules.InvalidStep, option, $"'{name}' on a child workflow", "Set it on the child's own steps");
        }

        if (ComputationInUndo(step) is { } computed)
        {
            yield return Report(
                Rules.InvalidStep, computed, "Computing an undo's argument from the step's result",
                "Pass the result or its properties, and compute the value in the handler");
        }
    }

    private static Diagnostic Report(DiagnosticDescriptor rule, IOperation location, string subject, string remedy) =>
        Diagnostic.Create(rule, location.Syntax.GetLocation(), subject, remedy);

    private static bool IsDropped(IOperation task) => task.Consumer() switch
    {
        IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } => !Uses(task.Ancestors().Last(), variable.Symbol),
        _ => false,
    };

    private static bool Uses(IOperation code, ISymbol variable) => code.DescendantsAndSelf().Any(operation =>
        variable.Is((operation as ILocalReferenceOperation)?.Local) || variable.Is((operation as IParameterReferenceOperation)?.Parameter));

    private static bool IsInCleanup(IOperation step, ISymbol member)
    {
        foreach (var outer in step.Ancestors())
        {
            // The code handles cancellation explicitly.
            if (outer is IConditionalOperation conditional
                && conditional.Condition.DescendantsAndSelf()
                    .Any(static operation => operation.Member()?.Name == "IsCancellationRequested"))
            {
                return false;
            }

            if (outer.Parent is ITryOperation tryOperation && tryOperation.Finally == outer) return true;
        }

        return member.Name is "DisposeAsync" or "DisposeAsyncCore" or "System.IAsyncDisposable.DisposeAsync";
    }

    private static string? CleanupRemedy(IInvocationOperation step) => step.TargetMethod.Name switch
    {
        "CallAsync" or "SignalAsync" or "AskAsync" when LacksCleanup(step) => "Set Cleanup = true in its options",
        "EnqueueAsync" when LacksCleanup(step, "step") => "Pass step: new SendStepOptions { Cleanup = true }",
        "DelayAsync" or "DelayUntilAsync" => "Use CleanupDelayAsync",
        "WaitForAsync" or "TryWaitForAsync" => "Move it into a child workflow, and call that with Cleanup = true",
        CallbackIndex.WaitUntil => "Move it out of the cleanup code, or skip it if the run's CancellationToken is cancelled",
        _ => null,
    };

    private static bool LacksCleanup(IInvocationOperation step, string parameter = "options") =>
        Options(step, parameter)?.All(static option => option.Target.Member()?.Name != "Cleanup") == true;

    // Returns null if the options are created elsewhere.
    private static IEnumerable<IAssignmentOperation>? Options(IInvocationOperation step, string parameter = "options") =>
        Argument(step, parameter) switch
        {
            null or IDefaultValueOperation or ILiteralOperation => [],
            IObjectCreationOperation created => created.Initializer?.Initializers.OfType<IAssignmentOperation>() ?? [],
            _ => null,
        };

    private static bool IsSet(IAssignmentOperation option) =>
        Unwrap(option.Value)?.ConstantValue is not { HasValue: true, Value: null or false or 0 };

    private static bool IsChild(IInvocationOperation step) =>
        Argument(step, "flow") is not null || WorkflowScope.IsWorkflowMethod(CallIn(Argument(step, "call")).Member());

    private static IOperation? ComputationInUndo(IInvocationOperation step)
    {
        if (Argument(step, "undo") is not IAnonymousFunctionOperation { Symbol.Parameters.Length: 2 } undo) return null;
        return CallIn(undo)?.Descendants().FirstOrDefault(part => IsComputation(part) && Uses(part, undo.Symbol.Parameters[1]));
    }

    private static bool IsComputation(IOperation part) => part is IBinaryOperation or IUnaryOperation or IInvocationOperation
        or IInterpolatedStringOperation or IConditionalOperation or ICoalesceOperation or IArrayElementReferenceOperation
        or IPropertyReferenceOperation { Property.IsIndexer: true };

    private static IInvocationOperation? CallIn(IOperation? lambda) =>
        (lambda as IAnonymousFunctionOperation)?.Descendants().OfType<IInvocationOperation>().FirstOrDefault();

    private static IOperation? Argument(IInvocationOperation step, string name) =>
        Unwrap(step.Arguments.FirstOrDefault(argument => argument.Parameter?.Name == name)?.Value);

    private static IOperation? Unwrap(IOperation? value) => value is IConversionOperation conversion ? Unwrap(conversion.Operand) : value;
}
