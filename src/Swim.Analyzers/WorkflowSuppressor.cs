using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Swim.Analyzers;

/// <summary>Suppresses the .NET SDK's code analysis rules where following their advice would break a workflow method.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class WorkflowSuppressor : DiagnosticSuppressor
{
    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } =
    [
        new("SWIM101", "CA2007", "Workflow code must stay on its own scheduler."),
        new("SWIM102", "CA2008", "In workflow code, the current scheduler is the right one."),
        new("SWIM103", "CA1849", "CancelAsync would run workflow code on another thread."),
        new("SWIM104", "CA2016", "A token would move a semaphore's wait to another thread."),
        new("SWIM105", "CA5394", "Only a seeded Random can be replayed."),
        new("SWIM106", "CA1822", "A workflow method cannot be static."),
    ];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        if (WorkflowScope.Of(context.Compilation) is not { } scope) return;
        foreach (var diagnostic in context.ReportedDiagnostics)
        {
            if (diagnostic.Location.SourceTree is not { } tree) continue;
            var node = tree.GetRoot(context.CancellationToken).FindNode(diagnostic.Location.SourceSpan, getInnermostNodeForTie: true);
            if (!IsHarmful(diagnostic.Id, node, context.GetSemanticModel(tree), scope)) continue;
            var reason = SupportedSuppressions.First(descriptor => descriptor.SuppressedDiagnosticId == diagnostic.Id);
            context.ReportSuppression(Suppression.Create(reason, diagnostic));
        }
    }

    private static bool IsHarmful(string rule, SyntaxNode node, SemanticModel model, WorkflowScope scope)
    {
        if (rule == "CA1822") return WorkflowScope.IsWorkflowMethod(model.GetDeclaredSymbol(node));
        if (!scope.Contains(model.GetEnclosingSymbol(node.SpanStart))) return false;
        var call = node.FirstAncestorOrSelf<InvocationExpressionSyntax>() is { } syntax ? model.GetOperation(syntax) : null;
        var type = call.Member()?.ContainingType.FullName();
        return rule switch
        {
            "CA1849" => type == BannedMembers.TokenSource,
            "CA2016" => type == BannedMembers.Semaphore,
            _ => true,
        };
    }
}
