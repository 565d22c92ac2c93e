using Microsoft.CodeAnalysis;

namespace Swim.Analyzers;

/// <summary>Forbids members of a type, and of the types that derive from it.</summary>
/// <param name="rule">The rule that a use breaks.</param>
/// <param name="type">The type's full name, without type arguments.</param>
/// <param name="members">Names with spaces between them. A star at either end of a name stands for any text.</param>
/// <param name="remedy">What to do instead. It calls the context <c>wf</c>.</param>
/// <param name="when">Picks the harmful uses, if not all are.</param>
internal sealed class Ban(DiagnosticDescriptor rule, string type, string members, string remedy, Func<IOperation, bool>? when = null)
{
    private readonly string[] _patterns = members.Split(' ');

    public DiagnosticDescriptor Rule => rule;

    public string Type => type;

    public string Remedy => remedy;

    public bool Covers(ISymbol member, IOperation use) => _patterns.Any(pattern => Matches(member.Name, pattern)) && when?.Invoke(use) != false;

    private static bool Matches(string name, string pattern)
    {
        if (pattern[0] == '*') return name.EndsWith(pattern.TrimStart('*'), StringComparison.Ordinal);
        return pattern.Contains('*') ? name.StartsWith(pattern.TrimEnd('*'), StringComparison.Ordinal) : name == pattern;
    }
}
