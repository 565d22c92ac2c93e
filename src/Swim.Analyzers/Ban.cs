using Microsoft.CodeAnalysis;

namespace Swim.Analyzers;

/// <summary>
/// One entry in the analyzer's table of banned APIs. It forbids members of a type, and of its derived types, in workflow code.
/// </summary>
/// <param name="rule">The diagnostic to report.</param>
/// <param name="type">The type's full name, without type arguments.</param>
/// <param name="members">The member names, separated by spaces. An asterisk at the start or end of a name is a wildcard.</param>
/// <param name="remedy">The advice on what to do instead. It refers to the workflow context as <c>wf</c>.</param>
/// <param name="when">An optional condition that selects the harmful uses.</param>
internal sealed class Ban(DiagnosticDescriptor rule, string type, string members, string remedy, Func<IOperation, bool>? when = null)
{
    private readonly string[] _patterns = members.Split(' ');

    public DiagnosticDescriptor Rule => rule;

    public string Type => type;

    public string Remedy => remedy;

    public bool AppliesTo(ISymbol member, IOperation use) =>
        _patterns.Any(pattern => Matches(member.Name, pattern)) && when?.Invoke(use) != false;

    private static bool Matches(string name, string pattern)
    {
        if (pattern[0] == '*') return name.EndsWith(pattern.TrimStart('*'), StringComparison.Ordinal);
        return pattern.Contains('*') ? name.StartsWith(pattern.TrimEnd('*'), StringComparison.Ordinal) : name == pattern;
    }
}
