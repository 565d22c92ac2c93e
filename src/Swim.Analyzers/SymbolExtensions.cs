using Microsoft.CodeAnalysis;

namespace Swim.Analyzers;

/// <summary>Helpers for comparing and naming Roslyn symbols.</summary>
internal static class SymbolExtensions
{
    private static readonly SymbolDisplayFormat Qualified =
        new(typeQualificationStyle: SymbolDisplayTypeQualificationStyle.NameAndContainingTypesAndNamespaces);

    public static bool Is(this ISymbol symbol, ISymbol? other) => SymbolEqualityComparer.Default.Equals(symbol, other);

    /// <summary>Returns the name with its namespace, and without type arguments.</summary>
    public static string FullName(this ITypeSymbol? type) => type?.ToDisplayString(Qualified) ?? "";

    /// <summary>Returns a name such as <c>Task.Delay</c> or <c>new Random</c>.</summary>
    public static string ShortName(this ISymbol member) => member is IMethodSymbol { MethodKind: MethodKind.Constructor }
        ? $"new {member.ContainingType.Name}"
        : $"{member.ContainingType?.Name}.{member.Name}";

    public static IEnumerable<INamedTypeSymbol> SelfAndBases(this INamedTypeSymbol? type)
    {
        for (; type is not null; type = type.BaseType) yield return type;
    }
}
