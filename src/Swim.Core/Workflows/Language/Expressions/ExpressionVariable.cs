namespace Swim.Core.Workflows;

/// <summary>
/// Identifies a variable that an expression uses. For example, <c>$OUTPUT[build]</c> is ("OUTPUT", "build"), and <c>$INPUT</c> is ("INPUT",
/// null).
/// </summary>
internal readonly record struct ExpressionVariable(string Name, string? Task)
{
    /// <summary>Formats the variable as it is written in an expression.</summary>
    public override string ToString() => Task is null ? $"${Name}" : $"${Name}[{Task}]";
}
