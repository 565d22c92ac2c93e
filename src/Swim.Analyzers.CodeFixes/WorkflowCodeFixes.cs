using System.Collections.Immutable;
using System.Composition;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Analyzers.CodeFixes;

/// <summary>
/// Provides code fixes that replace clocks, random IDs and delays with those of the workflow context, and that correct
/// <c>ConfigureAwait</c>.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp), Shared]
public sealed class WorkflowCodeFixes : CodeFixProvider
{
    private static readonly Dictionary<string, string> Titles = new()
    {
        [Rules.Clock.Id] = "Use the workflow's time, in UTC",
        [Rules.NewId.Id] = "Use the workflow's NewGuid",
        [Rules.Timer.Id] = "Use the workflow's DelayAsync",
        [Rules.ConfigureAwait.Id] = "Stay on the workflow's scheduler",
    };

    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = [.. Titles.Keys];

    /// <inheritdoc/>
    public override FixAllProvider GetFixAllProvider() => FixAllProvider.Create(FixAllAsync);

    /// <inheritdoc/>
    public override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        if (await context.Document.GetSemanticModelAsync(context.CancellationToken).ConfigureAwait(false) is not { } model) return;
        var root = await model.SyntaxTree.GetRootAsync(context.CancellationToken).ConfigureAwait(false);
        var node = root.FindNode(context.Span, getInnermostNodeForTie: true);
        if (model.GetOperation(node, context.CancellationToken) is not { } use || Replacements.For(use) is not { } replacement) return;
        foreach (var diagnostic in context.Diagnostics)
        {
            var action = CodeAction.Create(
                Titles[diagnostic.Id], _ => Task.FromResult(context.Document.WithSyntaxRoot(Replace(root, node, replacement))),
                diagnostic.Id);
            context.RegisterCodeFix(action, diagnostic);
        }
    }

    // Violations can be nested, as in 'Task.Delay(end - DateTime.UtcNow)', so they are fixed one at a time, from the inside out.
    private static async Task<Document?> FixAllAsync(FixAllContext context, Document document, ImmutableArray<Diagnostic> diagnostics)
    {
        var cancel = context.CancellationToken;
        if (await document.GetSyntaxRootAsync(cancel).ConfigureAwait(false) is not { } original) return null;
        var mistakes = diagnostics.Select(diagnostic => original.FindNode(diagnostic.Location.SourceSpan, getInnermostNodeForTie: true))
            .ToList();
        document = document.WithSyntaxRoot(original.TrackNodes(mistakes));
        foreach (var mistake in mistakes.OrderBy(static violation => violation.Span.Length))
        {
            var model = (await document.GetSemanticModelAsync(cancel).ConfigureAwait(false))!;
            var root = await model.SyntaxTree.GetRootAsync(cancel).ConfigureAwait(false);
            if (root.GetCurrentNode(mistake) is not { } node || model.GetOperation(node, cancel) is not { } use) continue;
            if (Replacements.For(use) is { } replacement) document = document.WithSyntaxRoot(Replace(root, node, replacement));
        }

        return document;
    }

    // In 'new { DateTime.UtcNow }' and in tuples, a member's name is inferred from the expression, so the fix makes that name explicit.
    private static SyntaxNode Replace(SyntaxNode root, SyntaxNode old, ExpressionSyntax replacement)
    {
        SyntaxNode? named = (old.TryGetInferredMemberName(), old.Parent) switch
        {
            ({ } name, AnonymousObjectMemberDeclaratorSyntax { NameEquals: null }) =>
                SyntaxFactory.AnonymousObjectMemberDeclarator(SyntaxFactory.NameEquals(name), replacement),
            ({ } name, ArgumentSyntax { NameColon: null, Parent: TupleExpressionSyntax }) =>
                SyntaxFactory.Argument(replacement).WithNameColon(SyntaxFactory.NameColon(name)),
            _ => null,
        };
        return named is null
            ? root.ReplaceNode(old, replacement.WithTriviaFrom(old))
            : root.ReplaceNode(old.Parent!, named.WithTriviaFrom(old));
    }
}
