using System.Text.Json;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Builds a <c>DocumentNode</c> tree in one pass of <c>Utf8JsonReader</c>, and tracks the line, column and path for error messages.
/// <c>JsonDocumentReader</c> creates one instance for each document.
/// </summary>
internal ref struct JsonTreeParser
{
    // Up to this many names, a linear search for duplicates is faster than a hash set.
    private const int LinearSearchMax = 8;

    // The reader unescapes a string in a rented array, which the shared pool then keeps for every thread. A longer string gets its own.
    private const int RentedBytesMax = 16 << 10;

    [ThreadStatic]
    private static List<(string? Name, int Index)>? _cachedPath;

    private readonly ReadOnlySpan<byte> _utf8;

    // The path to the current value. Each step is a member's name, or an array index if the name is null.
    private readonly List<(string? Name, int Index)> _path;
    private Utf8JsonReader _reader;

    // The offset that _line and _column refer to.
    private int _countedOffset;
    private int _line = 1;
    private int _column = 1;
    private int _nodeCount;

    public JsonTreeParser(ReadOnlySpan<byte> utf8)
    {
        _utf8 = utf8;
        _path = _cachedPath ?? [];
        _cachedPath = null;
        // The reader's limit is higher than Swim's, so that Swim's own error message is reported.
        _reader = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = DocumentLimits.DepthMax + 2 });
    }

    /// <summary>The member whose object is kept as text, and the depth of its parent. The JSON must have been validated.</summary>
    public (string Name, int Depth)? Unparsed { get; init; }

    /// <summary>The reason why <see cref="ReadDocument"/> returned null.</summary>
    public DocumentError? Error { get; private set; }

    /// <summary>
    /// Parses the whole text as one value. Throws <see cref="JsonException"/> for invalid syntax. For any other error, returns null and
    /// sets <see cref="Error"/>.
    /// </summary>
    public DocumentNode? ReadDocument()
    {
        _reader.Read();
        var root = ReadValue(0);
        if (root is null) return null;

        // This read throws if anything but white space follows the value.
        _reader.Read();
        // The path is empty again and no error can need it, so the next parser on this thread can reuse the list.
        _cachedPath = _path;
        return root;
    }

    public DocumentError ErrorAt(int offset, string message, string code = DocumentErrorCode.InvalidArgument)
    {
        var (line, column) = LocationOf(offset);
        var parts = _path.Select(static part => part.Name is null ? $"[{part.Index}]" : DocumentPath.Member(part.Name));
        return new DocumentError(code, message, line, column, "$" + string.Concat(parts));
    }

    public DocumentError SyntaxError(JsonException exception)
    {
        var offset = OffsetOf(exception);
        if (_utf8.Trim(" \t\r\n"u8).IsEmpty) return ErrorAt(offset, "The document is empty.");
        var hint = _utf8[offset..].StartsWith("$"u8) ? " A reference must be in quotes, as in \"$OUTPUT[a]\"." : "";
        return ErrorAt(offset, $"This is not JSON: {ReasonOf(exception)}{hint}");
    }

    // Removes what the reader's message has besides the reason: its own zero-based position, advice for programmers, and, before
    // "Expected the literal", a copy of the rest of the document.
    private static string ReasonOf(JsonException exception)
    {
        var message = exception.Message;
        var start = Math.Max(0, message.LastIndexOf("Expected the literal", StringComparison.Ordinal));
        return message[start..].Split([" Change the reader options.", " LineNumber:"], 2, StringSplitOptions.None)[0];
    }

    private DocumentNode? ReadValue(int depth)
    {
        var offset = (int)_reader.TokenStartIndex;
        var (line, column) = LocationOf(offset);
        if (++_nodeCount > DocumentLimits.JsonNodesMax)
            return Fail(
                offset, $"The document has more than {DocumentLimits.JsonNodesMax} values: split it.", DocumentErrorCode.ResourceExhausted);
        switch (_reader.TokenType)
        {
            case JsonTokenType.Null: return DocumentNode.Null(line, column);
            case JsonTokenType.True: return DocumentNode.Boolean(true, line, column);
            case JsonTokenType.False: return DocumentNode.Boolean(false, line, column);
            case JsonTokenType.Number: return ReadNumber(offset, line, column);
            case JsonTokenType.String: return ReadText(offset) is { } text ? DocumentNode.Text(text, line, column) : null;
        }
        if (depth == DocumentLimits.DepthMax)
            return Fail(
                offset, $"Nested deeper than {DocumentLimits.DepthMax} levels: flatten the document.", DocumentErrorCode.ResourceExhausted);
        return _reader.TokenType == JsonTokenType.StartArray ? ReadArray(depth, line, column) : ReadObject(depth, line, column);
    }

    private DocumentNode? ReadArray(int depth, int line, int column)
    {
        var items = new List<DocumentNode>();
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndArray)
        {
            _path.Add((null, items.Count));
            if (ReadValue(depth + 1) is not { } item) return null;
            items.Add(item);
            _path.RemoveAt(_path.Count - 1);
        }
        return DocumentNode.List(items, line, column);
    }

    private DocumentNode? ReadObject(int depth, int line, int column)
    {
        var members = new List<DocumentMember>();
        HashSet<string>? names = null;
        while (_reader.Read() && _reader.TokenType != JsonTokenType.EndObject)
        {
            var offset = (int)_reader.TokenStartIndex;
            var (nameLine, nameColumn) = LocationOf(offset);
            if (ReadText(offset) is not { } name) return null;
            if (members.Count == LinearSearchMax) names = [.. members.Select(static member => member.Name)];
            if (names is null ? Has(members, name) : !names.Add(name))
                return Fail(offset, $"The name '{DocumentPath.Shorten(name)}' appears twice in this object: remove one.");
            _reader.Read();
            _path.Add((name, 0));
            var isUnparsed = _reader.TokenType == JsonTokenType.StartObject && Unparsed == (name, depth);
            if ((isUnparsed ? SkipObject() : ReadValue(depth + 1)) is not { } value) return null;
            members.Add(new DocumentMember(name, nameLine, nameColumn, value));
            _path.RemoveAt(_path.Count - 1);
        }
        return DocumentNode.Map(members, line, column);
    }

    private DocumentNode SkipObject()
    {
        var offset = (int)_reader.TokenStartIndex;
        var (line, column) = LocationOf(offset);
        _reader.Skip();
        return DocumentNode.Unparsed(System.Text.Encoding.UTF8.GetString(_utf8[offset..(int)_reader.BytesConsumed]), line, column);
    }

    private DocumentNode? ReadNumber(int offset, int line, int column)
    {
        var written = _reader.ValueSpan.Length <= JsonNumber.DigitsMax ? System.Text.Encoding.ASCII.GetString(_reader.ValueSpan) : "";
        return JsonNumber.Holds(written)
            ? DocumentNode.Number(written, line, column)
            : Fail(offset, $"This number has more than {JsonNumber.DigitsMax} digits or lies outside 1e-{JsonNumber.MagnitudeMax}..1e{JsonNumber.MagnitudeMax}: write it as a string.");
    }

    private string? ReadText(int offset)
    {
        try
        {
            if (!_reader.ValueIsEscaped || _reader.ValueSpan.Length <= RentedBytesMax) return _reader.GetString();
            var unescaped = new byte[_reader.ValueSpan.Length];
            return System.Text.Encoding.UTF8.GetString(unescaped, 0, _reader.CopyString(unescaped));
        }
        catch (InvalidOperationException)
        {
            // The string has an escaped surrogate without its other half, which UTF-8 can't represent.
            Fail(offset, "This string contains half of a surrogate pair (\\uD800 to \\uDFFF): write the character itself.");
            return null;
        }
    }

    private DocumentNode? Fail(int offset, string message, string code = DocumentErrorCode.InvalidArgument)
    {
        Error = ErrorAt(offset, message, code);
        return null;
    }

    private readonly int OffsetOf(JsonException exception)
    {
        var offset = 0;
        for (var line = 0L; line < (exception.LineNumber ?? 0); line++)
        {
            var next = _utf8[offset..].IndexOf((byte)'\n');
            if (next < 0) break;
            offset += next + 1;
        }
        return (int)Math.Min(offset + (exception.BytePositionInLine ?? 0), _utf8.Length);
    }

    private (int Line, int Column) LocationOf(int offset)
    {
        if (offset < _countedOffset) (_countedOffset, _line, _column) = (0, 1, 1);
        Utf8Position.AdvanceLocation(_utf8, _countedOffset, offset, ref _line, ref _column);
        _countedOffset = offset;
        return (_line, _column);
    }

    private static bool Has(List<DocumentMember> members, string name)
    {
        foreach (var member in members)
        {
            if (member.Name == name) return true;
        }

        return false;
    }
}
