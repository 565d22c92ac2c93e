using System.Text;
using Swim.Core.Workflows;
using Swim.Core.Workflows.Documents;

namespace Swim.Node.Documents;

/// <summary>A document as a client sends it: text in one of the formats of the API, read down to a workflow.</summary>
public static class WorkflowDocument
{
    private const int UseBytes = 1_024;

    private static readonly DocumentError TooMuch = new(
        DocumentErrorCode.ResourceExhausted, "the documents that 'run' names exceed 16 MiB, counted at each use: use 'foreach'.", 0, 0,
        "$");

    /// <summary>The workflow or its errors. An empty <paramref name="format"/> means JSON if it looks like that, else YAML.</summary>
    public static WorkflowReading Read(
        string document, string format, ReaderOptions options, IReadOnlyDictionary<string, string>? included = null)
    {
        if (included is not null) options = options with { Documents = Among(included) };
        if (ReadTree(document, format) is not { } reading)
            return new WorkflowReading([new DocumentError(DocumentErrorCode.InvalidArgument, $"'{DocumentPath.Shorten(format)}' is not a format: use 'yaml' or 'json'.", 0, 0, "$")]);
        return reading.TryGet(out var root, out var error) ? WorkflowReader.Read(root, options) : new WorkflowReading([error]);
    }

    /// <summary>The paths that <c>run</c> names in a document, as they are written. None where it is malformed.</summary>
    public static IEnumerable<string> PathsIn(string document, string format) =>
        document.Contains("run", StringComparison.Ordinal) && ReadTree(document, format)?.Root is { } root ? PathsIn(root) : [];

    /// <summary>The format of a file, by its extension.</summary>
    public static string FormatOf(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) ? "json" : "yaml";

    /// <summary>
    /// True for a text that begins with a brace, unless its first name is written as only YAML allows. To try YAML after any fault of
    /// JSON would turn a missing value into null, and a misspelled <c>true</c> into a text.
    /// </summary>
    internal static bool LooksLikeJson(string text) => text.AsSpan().TrimStart("\uFEFF \t\r\n") is ['{', .. var rest]
        && !(rest.TrimStart() is [var first, ..] && (char.IsLetter(first) || first is '\'' or '#' or '$' or '_'));

    /// <summary>Tells whether a document is read as JSON.</summary>
    internal static bool IsJson(string document, string format) =>
        format is "json" or "json4" || (format.Length == 0 && LooksLikeJson(document));

    private static IEnumerable<string> PathsIn(DocumentNode node) => node.Members.SelectMany(static member => member switch
    {
        { Name: "run", Value.Kind: DocumentKind.Text } => [member.Value.Value],
        { Name: "run" } => PathsIn(member.Value),
        { Name: "tasks" or "stages" or "finally" or "on_failure" or "onFailure" } => member.Value.Items.SelectMany(PathsIn),
        _ => [],
    });

    // Each use counts, or a few small documents that name each other many times would make a huge one.
    private static Func<string, DocumentReading?> Among(IReadOnlyDictionary<string, string> included)
    {
        var (trees, left) = (new Dictionary<string, DocumentReading?>(), (long)WorkflowLimits.DefinitionBytesMax);
        return path => !included.TryGetValue(path, out var text) ? null
            : (left -= text.Length + UseBytes) < 0 ? new DocumentReading(TooMuch)
            : trees[path] = trees.GetValueOrDefault(path) ?? ReadTree(text, FormatOf(path));
    }

    private static DocumentReading? ReadTree(string document, string format) => format switch
    {
        // A submission names one of these formats to be refused by nodes below language level 4.
        "json4" or "yaml4" => ReadTree(document, format[..^1]),
        "json" => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(document)),
        "yaml" => YamlDocumentReader.ReadText(document),
        "" => ReadTree(document, LooksLikeJson(document) ? "json" : "yaml"),
        _ => null,
    };
}
