using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers.CodeFixes;

/// <summary>
/// Builds the replacement for an expression that is banned in workflow code, such as <c>wf.Now</c> for <c>DateTimeOffset.UtcNow</c>.
/// </summary>
internal static class Replacements
{
    /// <summary>Returns the replacement, or null if there is no safe automatic fix.</summary>
    public static ExpressionSyntax? For(IOperation use)
    {
        if (use is IInvocationOperation { TargetMethod.Name: "ConfigureAwait", Syntax: InvocationExpressionSyntax call })
            return FixConfigureAwait(use, call);
        if (use.Receiver() is IConditionalAccessInstanceOperation || ContextName.At(use) is not { } wf) return null;
        var text = (use.Member()?.ShortName(), use) switch
        {
            ("DateTime.Now" or "DateTime.UtcNow", _) => $"{wf}.Now.UtcDateTime",
            ("DateTime.Today", _) => $"{wf}.Now.UtcDateTime.Date",
            ("DateTimeOffset.Now" or "DateTimeOffset.UtcNow", _) => $"{wf}.Now",
            ("TimeProvider.GetUtcNow" or "TimeProvider.GetLocalNow", IInvocationOperation { Parent: not IExpressionStatementOperation }) =>
                $"{wf}.Now",
            ("Guid.NewGuid", IInvocationOperation) => $"{wf}.NewGuid()",
            ("Guid.NewGuid", _) => $"{wf}.NewGuid",
            ("Task.Delay", IInvocationOperation) when IsInfinite(use.Argument(0)) => null,
            ("Task.Delay", IInvocationOperation) when use.Argument(1)?.Type?.Name != "TimeProvider" => Delay(use, wf),
            ("Thread.Sleep", IInvocationOperation) when CanAwait(use) => $"await {Delay(use, wf)}",
            _ => null,
        };
        return text is null ? null : SyntaxFactory.ParseExpression(text);
    }

    private static string Delay(IOperation use, string wf)
    {
        var duration = use.Argument(0)!;
        var time = duration.Type?.SpecialType == SpecialType.System_Int32
            ? $"{NameOf(use.SemanticModel!.Compilation.GetTypeByMetadataName("System.TimeSpan"), use)}.FromMilliseconds({duration.Syntax})"
            : duration.Syntax.ToString();
        return use.Argument(1) is { } token ? $"{wf}.DelayAsync({time}, {token.Syntax})" : $"{wf}.DelayAsync({time})";
    }

    private static bool IsInfinite(IOperation? time) =>
        time?.ConstantValue.Value is Timeout.Infinite || time.Member()?.ShortName() == "Timeout.InfiniteTimeSpan";

    private static bool CanAwait(IOperation use) =>
        use.SemanticModel!.GetEnclosingSymbol(use.Syntax.SpanStart) is IMethodSymbol { IsAsync: true }
        && !use.Ancestors().OfType<ILockOperation>().Any();

    private static ExpressionSyntax FixConfigureAwait(IOperation use, InvocationExpressionSyntax call)
    {
        var setting = use.Arguments().OrderBy(static argument => argument.Parameter?.Ordinal).Last().Value;
        if (!BannedMembers.PassesFalse(use))
        {
            var options = $"{setting.Syntax} | {NameOf(setting.Type, use)}.ContinueOnCapturedContext";
            return call.ReplaceNode(setting.Syntax, SyntaxFactory.ParseExpression(options));
        }

        // Removing the call changes the expression's type, which is safe only if the expression is awaited directly.
        var isAwaited = call.Parent is AwaitExpressionSyntax or CommonForEachStatementSyntax or UsingStatementSyntax;
        return isAwaited && call is { ArgumentList.Arguments.Count: 1, Expression: MemberAccessExpressionSyntax access }
            ? access.Expression
            : call.ReplaceNode(setting.Syntax, SyntaxFactory.ParseExpression("true"));
    }

    private static string? NameOf(ITypeSymbol? type, IOperation position) =>
        type?.ToMinimalDisplayString(position.SemanticModel!, position.Syntax.SpanStart);
}
