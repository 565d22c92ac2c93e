using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Analyzers;

/// <summary>
/// Finds the name of the <c>WorkflowContext</c> variable that is in scope at a position, so that diagnostics and code fixes can refer to
/// it.
/// </summary>
internal static class ContextName
{
    /// <summary>Returns null if no context is accessible, as in a static lambda.</summary>
    public static string? At(IOperation use)
    {
        var model = use.SemanticModel!;
        var visible = model.LookupSymbols(use.Syntax.SpanStart).Where(IsContext)
            .OrderBy(static symbol => symbol.Name, StringComparer.Ordinal).ToList();
        var found = Candidates(model.GetEnclosingSymbol(use.Syntax.SpanStart), visible, use.Syntax).FirstOrDefault();
        if (found is null) return null;
        return SyntaxFacts.GetKeywordKind(found.Name) == SyntaxKind.None ? found.Name : "@" + found.Name;
    }

    private static IEnumerable<ISymbol> Candidates(ISymbol? owner, List<ISymbol> visible, SyntaxNode position)
    {
        var type = owner?.ContainingType;
        var hasThis = !position.Ancestors().Any(static node => node is ConstructorInitializerSyntax);
        for (; owner is not (null or ITypeSymbol); owner = owner.ContainingSymbol)
        {
            foreach (var parameter in visible.Where(symbol => owner.Is(symbol.ContainingSymbol))) yield return parameter;
            if (owner.IsStatic) yield break;
            hasThis &= owner is IMethodSymbol;
        }

        // Members come first, because the compiler warns about a primary constructor parameter that is both stored and captured.
        var typeMembers = visible.Where(symbol => type.SelfAndBases().Any(declaringType => declaringType.Is(symbol.ContainingType)))
            .ToList();
        foreach (var member in typeMembers.Where(symbol => hasThis && symbol is not IParameterSymbol)) yield return member;
        foreach (var parameter in typeMembers.OfType<IParameterSymbol>()) yield return parameter;
    }

    private static bool IsContext(ISymbol symbol)
    {
        var type = symbol switch
        {
            IParameterSymbol parameter => parameter.Type,
            IFieldSymbol field => field.Type,
            IPropertySymbol property => property.Type,
            _ => null,
        };
        return !symbol.IsStatic && type.FullName() == WorkflowScope.ContextType;
    }
}
