using System.Text;
using Swim.Core.Workflows;

namespace Swim.Node.Documents;

/// <summary>Provides methods that parse YAML and JSON workflow documents.</summary>
internal static class WorkflowDocument
{
    // The minimum size that each use of an included document counts for.
    private const int OverheadPerUseBytes = 1_024;

    private static readonly DocumentError IncludesTooLarge = new(
        DocumentErrorCode.ResourceExhausted, "the documents that 'run' names exceed 16 MiB, counted at each use: use 'foreach'.", 0, 0,
        "$");

    /// <summary>Parses and validates a workflow document.</summary>
    /// <param name="document">The text of the document.</param>
    /// <param name="format">The format: <c>yaml</c>, <c>json</c>, or an empty string to detect it from the text.</param>
    /// <param name="options">The options that control validation.</param>
    /// <param name="included">The text of each document that a <c>run</c> field refers to, indexed by path.</param>
    /// <returns>A result that contains either the workflow or the errors.</returns>
    public static WorkflowReading Read(
        string document, string format, ReaderOptions options, IReadOnlyDictionary<string, string>? included = null)
    {
        if (included is not null) options = options with { Documents = CreateIncludeResolver(included) };
        if (ReadTree(document, format) is not { } reading)
            return new WorkflowReading(
                [new DocumentError(DocumentErrorCode.InvalidArgument,
                    $"'{DocumentPath.Shorten(format)}' is not a format: use 'yaml' or 'json'.", 0, 0, "$")]);
        return reading.TryGet(out var root, out var error) ? WorkflowReader.Read(root, options) : new WorkflowReading([error]);
    }

    /// <summary>Finds the paths of the documents that a document's <c>run</c> fields refer to.</summary>
    /// <param name="document">The text of the document.</param>
    /// <param name="format">The format: <c>yaml</c>, <c>json</c>, or an empty string to detect it from the text.</param>
    /// <returns>The paths exactly as they are written, or an empty sequence if the document is malformed.</returns>
    public static IEnumerable<string> PathsIn(string document, string format) =>
        document.Contains("run", StringComparison.Ordinal) && ReadTree(document, format)?.Root is { } root ? PathsIn(root) : [];

    /// <summary>Determines a document's format from its file extension.</summary>
    /// <param name="path">The path of the file.</param>
    /// <returns><c>json</c> if the extension is <c>.json</c>; otherwise, <c>yaml</c>.</returns>
    public static string FormatOf(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) ? "json" : "yaml";

    /// <summary>
    /// Returns true if a string starts with a brace, unless its first property name is written in a way that only YAML allows. Falling back
    /// to YAML after a JSON error isn't an option: it would turn a missing value into null, and a misspelled <c>true</c> into a string.
    /// </summary>
    internal static bool LooksLikeJson(string text) => text.AsSpan().TrimStart("\uFEFF \t\r\n") is ['{', .. var rest]
        && !(rest.TrimStart() is [var first, ..] && (char.IsLetter(first) || first is '\'' or '#' or '$' or '_'));

    /// <summary>Returns true if a document in this format is parsed as JSON.</summary>
    internal static bool IsJson(string document, string format) =>
        format is "json" or "json4" or "json-level5" || (format.Length == 0 && LooksLikeJson(document));

    private static IEnumerable<string> PathsIn(DocumentNode node) => node.Members.SelectMany(static member => member switch
    {
        { Name: "run", Value.Kind: DocumentKind.Text } => [member.Value.Value],
        { Name: "run" } => PathsIn(member.Value),
        { Name: "tasks" or "stages" or "finally" or "on_failure" or "onFailure" } => member.Value.Items.SelectMany(PathsIn),
        _ => [],
    });

    // Every use of an included document counts toward the size limit. Otherwise, a few small documents that include each other many times
    // could expand to a huge one.
    private static Func<string, DocumentReading?> CreateIncludeResolver(IReadOnlyDictionary<string, string> included)
    {
        var (trees, remainingBytes) = (new Dictionary<string, DocumentReading?>(), (long)WorkflowLimits.DefinitionBytesMax);
        return path => !included.TryGetValue(path, out var text) ? null
            : (remainingBytes -= text.Length + OverheadPerUseBytes) < 0 ? new DocumentReading(IncludesTooLarge)
            : trees[path] = trees.GetValueOrDefault(path) ?? ReadTree(text, FormatOf(path));
    }

    internal static DocumentReading? ReadTree(string document, string format) => format switch
    {
        // Clients of version 0.7 send these aliases, and stored outbox rows contain them.
        "json4" or "yaml4" or "json-level5" or "yaml-level5" => ReadTree(document, format[.."json".Length]),
        "json" => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(document)),
        "yaml" => YamlDocumentReader.ReadText(document),
        "" => ReadTree(document, LooksLikeJson(document) ? "json" : "yaml"),
        _ => null,
    };
}
