using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>The folders of the core have an order, and the code of each uses only those before it.</summary>
public sealed class LayersTests
{
    private const string Core = "src/Swim.Core";

    private static readonly string[] Order =
    [
        "Primitives", "Clocks", "Crdt", "Workflows", "Contract", "Storage", "Ring", "Membership",
        "Ownership", "Pools", "Cells", "Runs", "Replication", "Planning", "Execution", "Api", "Schedules", "Kernel",
    ];

    [Fact]
    public void Every_folder_has_its_place_in_the_order() =>
        Assert.Equal(
            Order.Order(StringComparer.Ordinal), Repository.Files(Core, ".cs").Select(FolderOf).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void No_folder_uses_a_later_one()
    {
        var core = Compile();
        var uses = core.SyntaxTrees.SelectMany(tree => Uses(tree, core.GetSemanticModel(tree))).Distinct().ToList();
        Assert.True(uses.Count > 1_000, "the uses are found");
        Assert.Equal(
            [], uses.Where(static use => PlaceOf(use.File) < PlaceOf(use.Used)).Select(static use => $"{use.File} uses {use.Used}"));
    }

    private static CSharpCompilation Compile() => CSharpCompilation.Create(
        "Core",
        Repository.Files(Core, ".cs").Select(static file => CSharpSyntaxTree.ParseText(Repository.Read(file), path: file)),
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(static path => !Path.GetFileName(path).StartsWith("Swim.", StringComparison.Ordinal))
            .Select(static path => MetadataReference.CreateFromFile(path)));

    private static IEnumerable<(string File, string Used)> Uses(SyntaxTree tree, SemanticModel model) =>
        from name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
        let symbol = model.GetSymbolInfo(name).Symbol
        where symbol is not null and not INamespaceSymbol
        let type = symbol as INamedTypeSymbol ?? symbol.ContainingType
        from place in type?.DeclaringSyntaxReferences ?? []
        select (tree.FilePath, place.SyntaxTree.FilePath);

    private static int PlaceOf(string file) => Array.IndexOf(Order, FolderOf(file));

    private static string FolderOf(string file) => file.Split('/')[2];
}
