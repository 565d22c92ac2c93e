using Swim.Client;
using Swim.Core.Workflows;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Swim.Node.Documents;

/// <summary>
/// Builds a document tree from YamlDotNet's parsing events in a single pass. It enforces the limits on size and depth, and rejects the YAML
/// features that JSON doesn't have. <c>YamlDocumentReader</c> creates an instance for each document.
/// </summary>
internal sealed class YamlTreeBuilder(IScanner scanner)
{
    private readonly Parser _parser = new(scanner);

    // The segments of the path to the current value, for error messages.
    private readonly List<string> _path = [];
    private int _nodeCount;

    /// <summary>The reason why <see cref="ReadDocument"/> returned null.</summary>
    public DocumentError? Error { get; private set; }

    /// <summary>
    /// Reads the only document of the stream. If the document is invalid, returns null and sets <see cref="Error"/>. Invalid syntax throws
    /// a <see cref="YamlException"/>.
    /// </summary>
    public DocumentNode? ReadDocument()
    {
        // Skip the start of the stream.
        Advance();
        Advance();
        if (_parser.Current is not DocumentStart) return Fail(1, 1, "The document is empty: write a workflow.");
        Advance();
        if (ReadValue(0) is not { } root) return null;
        Advance();
        while (Advance() && _parser.Current is DocumentStart second)
        {
            // A trailing `---` with nothing after it doesn't count as a second document.
            Advance();
            if (_parser.Current is not Scalar { Style: ScalarStyle.Plain, Value: "" })
                return Fail(second, "A second document starts here: send one at a time.");
            Advance();
        }

        return root;
    }

    public DocumentError SyntaxError(YamlException problem, string text)
    {
        var (line, column, message) = YamlSyntaxError.Describe(problem, scanner.CurrentPosition, text);
        return CreateError(line, column, DocumentErrorCode.InvalidArgument, message);
    }

    // For some malformed input, the library throws `InvalidOperationException` or `ArgumentException` instead of a `YamlException`.
    private bool Advance()
    {
        try
        {
            return _parser.MoveNext();
        }
#pragma warning disable CA1031 // Nothing but the text can make the parser fail, so whatever it throws says that the text is malformed.
        catch (Exception problem) when (problem is not YamlException)
#pragma warning restore CA1031
        {
            var position = scanner.CurrentPosition;
            throw new YamlException(position, position, "The brackets don't match", problem);
        }
    }

    private DocumentNode? ReadValue(int depth)
    {
        var current = _parser.Current!;
        if (++_nodeCount > DocumentLimits.YamlNodesMax)
            return Fail(current, $"The document has more than {DocumentLimits.YamlNodesMax} values: split it, or send JSON.",
                DocumentErrorCode.ResourceExhausted);
        if (FindUnsupportedFeature(current) is { } unsupported) return Fail(current, unsupported);
        if (current is Scalar scalar) return ReadScalar(scalar);
        if (depth == DocumentLimits.DepthMax)
            return Fail(current, $"Nested deeper than {DocumentLimits.DepthMax} levels: flatten the document.",
                DocumentErrorCode.ResourceExhausted);
        return current is SequenceStart ? ReadList(current, depth) : ReadMap(current, depth);
    }

    private static string? FindUnsupportedFeature(ParsingEvent current) => current switch
    {
        AnchorAlias => "Aliases (*name) are not supported: write the value here, or put it in quotes if it is text.",
        NodeEvent { Anchor.IsEmpty: false } => "Anchors (&name) are not supported: remove it, or put it in quotes if it is text.",
        NodeEvent { Tag.IsEmpty: false } => "Tags (!name) are not supported: remove it, or put it in quotes if it is text.",
        _ => null,
    };

    private DocumentNode? ReadScalar(Scalar scalar)
    {
        var (line, column) = PositionOf(scalar);
        if (!Utf16.IsWellFormed(scalar.Value))
            return Fail(scalar, "This string contains half of a surrogate pair: write the character itself.");
        if (scalar.Style != ScalarStyle.Plain) return DocumentNode.Text(scalar.Value, line, column);
        return YamlScalar.Resolve(scalar.Value, line, column, out var problem)
            ?? Fail(scalar,
                $"'{DocumentPath.Shorten(scalar.Value)}' is not a valid number: {problem}; put it in quotes to keep it as text.");
    }

    private DocumentNode? ReadList(ParsingEvent start, int depth)
    {
        var items = new List<DocumentNode>();
        while (Advance() && _parser.Current is not SequenceEnd)
        {
            _path.Add($"[{items.Count}]");
            if (ReadValue(depth + 1) is not { } item) return null;
            items.Add(item);
            _path.RemoveAt(_path.Count - 1);
        }
        var (line, column) = PositionOf(start);
        return DocumentNode.List(items, line, column);
    }

    private DocumentNode? ReadMap(ParsingEvent start, int depth)
    {
        var members = new List<DocumentMember>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        while (Advance() && _parser.Current is not MappingEnd)
        {
            if (ReadName(names) is not { } key) return null;
            var (line, column) = PositionOf(key);
            Advance();
            _path.Add(DocumentPath.Member(key.Value));
            if (ReadValue(depth + 1) is not { } value) return null;
            members.Add(new DocumentMember(key.Value, line, column, value));
            _path.RemoveAt(_path.Count - 1);
        }
        var position = PositionOf(start);
        return DocumentNode.Map(members, position.Line, position.Column);
    }

    private Scalar? ReadName(HashSet<string> names)
    {
        var current = _parser.Current!;
        var error = FindUnsupportedFeature(current) ?? current switch
        {
            not Scalar => "A name must be a string, not a list or an object.",
            Scalar { Style: ScalarStyle.Plain, Value: "<<" } => "Merge keys (<<) are not supported: write the fields here.",
            Scalar { Style: ScalarStyle.Plain, Value: "" } => "The name before the colon is missing: write it.",
            Scalar name when !Utf16.IsWellFormed(name.Value) =>
                "This name contains half of a surrogate pair: write the character itself.",
            Scalar { Style: ScalarStyle.Plain } name when IsUnusualSpace(name.Value[0]) || IsUnusualSpace(name.Value[^1]) =>
                $"A no-break space or the like (U+{(int)name.Value.First(IsUnusualSpace):X4}) is part of this name: "
                    + "replace it with a normal space.",
            Scalar name when !names.Add(name.Value) =>
                $"The name '{DocumentPath.Shorten(name.Value)}' appears twice in this object: remove one.",
            _ => null,
        };
        if (error is null) return (Scalar)current;
        Fail(current, error);
        return null;
    }

    // YAML doesn't treat these as white space, so indentation that was copied from a web page would silently become part of a name.
    private static bool IsUnusualSpace(char unit) =>
        unit is '\u00A0' or '\u1680' or (>= '\u2000' and <= '\u200D') or '\u202F' or '\u205F' or '\u2060' or '\u3000' or '\uFEFF';

    private static (int Line, int Column) PositionOf(ParsingEvent at) => ((int)at.Start.Line, (int)at.Start.Column);

    private DocumentNode? Fail(ParsingEvent at, string message, string code = DocumentErrorCode.InvalidArgument)
    {
        var (line, column) = PositionOf(at);
        Error = CreateError(line, column, code, message);
        return null;
    }

    private DocumentNode? Fail(int line, int column, string message)
    {
        Error = CreateError(line, column, DocumentErrorCode.InvalidArgument, message);
        return null;
    }

    private DocumentError CreateError(int line, int column, string code, string message) =>
        new(code, message, line, column, "$" + string.Concat(_path));
}
