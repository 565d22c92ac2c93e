using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swim.Core.Tests.Tidy;

/// <summary>
/// The sources of one project, compiled against all that the running tests have, and the order of its folders. The tests of the node
/// link this file: only they have the node's references.
/// </summary>
/// <param name="project">Its path.</param>
/// <param name="order">
/// Its layers, the lowest first. A layer is a folder, or several folders separated by spaces. A file belongs to the innermost listed folder.
/// </param>
/// <param name="hasProtos">True to refer to the built project as well, for the types that are generated. Sources go first.</param>
internal sealed class Layers(string project, string[] order, bool hasProtos = false)
{
    private static readonly string[] ImplicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
    ];

    // Source generators do not run here, so their partial methods have no body and assign nothing.
    private static readonly string[] OfGenerators = ["CS8795", "CS0165", "CS0170"];

    // Under the name of the tests, so that it sees the internals that they see.
    private readonly CSharpCompilation _compilation = CSharpCompilation.Create(
        typeof(Layers).Assembly.GetName().Name,
        [
            CSharpSyntaxTree.ParseText(GlobalUsingsOf(project)),
            .. SourcesOf(project).Select(static file => CSharpSyntaxTree.ParseText(Repository.Read(file), path: file)),
        ],
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(static path => path != typeof(Layers).Assembly.Location)
            .Where(path => hasProtos || Path.GetFileNameWithoutExtension(path) != Path.GetFileName(project))
            .Select(static path => MetadataReference.CreateFromFile(path)),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));

    private readonly Dictionary<string, int> _layerByFolder = order
        .SelectMany(static (layer, index) => layer.Split(' ').Select(folder => (folder, index))).ToDictionary();

    /// <summary>The listed folders that contain files, and the folder of each file that is in no layer.</summary>
    public IEnumerable<string> Folders => Repository.Files(project, ".cs").Select(FolderOf).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Each use of a later folder, and each error of the compiler: a name that it cannot resolve could hide such a use.</summary>
    public IEnumerable<string> Faults() => _compilation.SyntaxTrees.SelectMany(tree => FaultsIn(_compilation.GetSemanticModel(tree)));

    /// <summary>The faults that one more file would have.</summary>
    public IEnumerable<string> FaultsOf(string file, string text)
    {
        var tree = CSharpSyntaxTree.ParseText(text, path: $"{project}/{file}");
        return FaultsIn(_compilation.AddSyntaxTrees(tree).GetSemanticModel(tree));
    }

    private IEnumerable<string> FaultsIn(SemanticModel model)
    {
        var file = model.SyntaxTree.FilePath;
        var errors = model.GetDiagnostics().Where(static one => one.Severity == DiagnosticSeverity.Error && !OfGenerators.Contains(one.Id));
        var uses = FilesUsedBy(model).Distinct().Where(used => PlaceOf(file) < PlaceOf(used));
        return [.. errors.Select(static error => error.ToString()), .. uses.Select(used => $"{file} uses {used}")];
    }

    private static IEnumerable<string> FilesUsedBy(SemanticModel model) =>
        from node in model.SyntaxTree.GetRoot().DescendantNodes()
        where node is SimpleNameSyntax or ImplicitObjectCreationExpressionSyntax
        let symbol = model.GetSymbolInfo(node).Symbol
        where symbol is not null and not INamespaceSymbol
        let type = symbol as INamedTypeSymbol ?? symbol.ContainingType
        where type is { IsAnonymousType: false, IsTupleType: false }
        from place in type.DeclaringSyntaxReferences
        select place.SyntaxTree.FilePath;

    private static XDocument SettingsOf(string project) => XDocument.Parse(Repository.Read(Repository.Files(project, ".csproj").Single()));

    // The shared files are in no layer, so every layer may use them, and they may use none.
    private static IEnumerable<string> SourcesOf(string project) => Repository.Files(project, ".cs").Concat(
        SettingsOf(project).Descendants("Compile").Any(static item => (string?)item.Attribute("Include") == "../Shared/*.cs")
            ? Repository.Files("src/Shared", ".cs")
            : []);

    private static string GlobalUsingsOf(string project)
    {
        var removed = SettingsOf(project).Descendants("Using").SelectMany(static one => one.Attribute("Remove")?.Value.Split(';') ?? []);
        return string.Concat(ImplicitUsings.Except(removed).Select(static name => $"global using {name};"));
    }

    private int PlaceOf(string file) => _layerByFolder.GetValueOrDefault(FolderOf(file), -1);

    private string FolderOf(string file) =>
        _layerByFolder.Keys.Where(folder => file.StartsWith($"{project}/{folder}/", StringComparison.Ordinal))
            .MaxBy(static folder => folder.Length) ?? Path.GetDirectoryName(file)!;
}
