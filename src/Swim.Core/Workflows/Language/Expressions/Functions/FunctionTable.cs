namespace Swim.Core.Workflows;

/// <summary>Lists all built-in functions of the expression language, so that the parser can look them up by name.</summary>
internal static class FunctionTable
{
    public static IReadOnlyList<Function> All { get; } =
        [.. ConversionFunctions.All, .. TextFunctions.All, .. ListFunctions.All, .. MathFunctions.All, .. TimeFunctions.All];

    public static Function? Find(string name) => All.FirstOrDefault(function => function.Name == name);
}
