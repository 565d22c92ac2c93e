namespace Swim.Core.Workflows.Expressions;

/// <summary>
/// A variable that an expression names: <c>$OUTPUT[build]</c> is ("OUTPUT", "build"), <c>$INPUT</c> is ("INPUT", null).
/// </summary>
internal readonly record struct ExpressionVariable(string Name, string? Task)
{
    /// <summary>As it is written in an expression.</summary>
    public override string ToString() => Task is null ? $"${Name}" : $"${Name}[{Task}]";
}
