namespace Swim.Core.Workflows;

/// <summary>Specifies how a looping macro combines the results for the elements.</summary>
internal enum LoopKind
{
    All,
    Exists,
    ExistsOne,
    Filter,
    ToList,
    ToMap,
}

/// <summary>
/// Describes the syntax of one of CEL's looping macros, such as <c>list.map(x, x * 2)</c>. Its arguments are <c>VariablesMin</c> to
/// <c>VariablesMax</c> loop variables, followed by up to <c>TermsMax</c> expressions.
/// </summary>
internal sealed record LoopMacro(string Name, LoopKind Kind, int VariablesMin, int VariablesMax, int TermsMax)
{
    public static readonly LoopMacro[] All =
    [
        new("all", LoopKind.All, 1, 2, 1),
        new("exists", LoopKind.Exists, 1, 2, 1),
        new("exists_one", LoopKind.ExistsOne, 1, 2, 1),
        new("existsOne", LoopKind.ExistsOne, 1, 2, 1),
        new("filter", LoopKind.Filter, 1, 1, 1),
        new("map", LoopKind.ToList, 1, 1, 2),
        new("transformList", LoopKind.ToList, 2, 2, 2),
        new("transformMap", LoopKind.ToMap, 2, 2, 2),
    ];

    public string DisplayName { get; } = Name + "()";

    public static LoopMacro? Find(string name) => Array.Find(All, macro => macro.Name == name);

    public ExpressionException UsageError(Token name) =>
        name.Error($"{DisplayName} is written as in list.{Name}({(VariablesMin == 2 ? "i, x" : "x")}, {(TermsMax == 2 ? "x * 2" : "x > 0")})");
}
