using System.Text.RegularExpressions;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Reads a configuration file with an <c>mcpServers</c> object into the settings of a node's MCP servers. Other MCP clients read the same
/// file, so unknown fields are ignored.
/// </summary>
internal sealed partial class McpServersReader
{
    private const int SlotsDefault = 8;
    private const int SlotsMax = 1_000;
    private static readonly string[] Sections = ["mcpServers", "servers"];
    private static readonly string[] Urls = ["url", "serverUrl", "httpUrl"];

    private static readonly string[] Fields =
        ["command", "args", "env", "cwd", .. Urls, "headers", "slots", "disabled", "includeTools", "excludeTools", "disabledTools"];

    private readonly ReadingContext _context = new(ReaderOptions.Accepted);
    private readonly Func<string, string?> _variables;
    private readonly EntryReader _entries;

    private McpServersReader(Func<string, string?> variables) => (_variables, _entries) = (variables, new EntryReader(_context, Expand));

    /// <summary>Returns the servers that aren't disabled, and the errors. If there are errors, the servers must not be used.</summary>
    /// <param name="root">The file's content.</param>
    /// <param name="variables">Returns the value of the variable in <c>${NAME}</c>, or null if it isn't set.</param>
    public static (IReadOnlyList<McpServerSettings> Servers, IReadOnlyList<DocumentError> Errors) Read(
        DocumentNode root, Func<string, string?> variables)
    {
        var reader = new McpServersReader(variables);
        return ([.. reader.ReadAll(new LocatedNode(root, "$"))], reader._context.Errors);
    }

    private static string? FirstOf(ObjectFields fields, string[] names) => Array.Find(names, name => fields.TryGet(name, out _));

    [GeneratedRegex(@"\$\{(?:env:)?(?<name>[^{}]+?)(?::-(?<default>[^{}]*))?\}")]
    private static partial Regex Variable();

    private IEnumerable<McpServerSettings> ReadAll(LocatedNode root)
    {
        if (ObjectFields.Of(_context, root, "The file", Sections) is not { } file) yield break;
        var section = FirstOf(file, Sections);
        if (section is null) _context.Invalid(root, "The file has no 'mcpServers': put the servers into an object of that name.");
        foreach (var (name, key, value) in _entries.ReadMembers(file, section ?? ""))
        {
            if (ObjectFields.Of(_context, value, "A server", Fields) is not { } fields || fields.Boolean("disabled") == true) continue;
            _entries.CheckName(name, key);
            yield return WithTransport(ReadOne(name, fields), fields);
        }
    }

    private McpServerSettings ReadOne(string name, ObjectFields fields) =>
        new(name, (int)(fields.Integer("slots", 1, SlotsMax) ?? SlotsDefault))
        {
            Included = _entries.ReadStrings(fields, "includeTools"),
            Excluded = [.. _entries.ReadStrings(fields, "excludeTools") ?? [], .. _entries.ReadStrings(fields, "disabledTools") ?? []],
        };

    private McpServerSettings WithTransport(McpServerSettings server, ObjectFields fields)
    {
        var (hasCommand, hasUrl) = (fields.TryGet("command", out _), fields.TryGet(FirstOf(fields, Urls) ?? "", out var url));
        if (hasCommand && !hasUrl) return server with { Program = _entries.ReadProgram(fields) };
        if (hasUrl && !hasCommand) return server with { Url = ReadUrl(url), Headers = ReadHeaders(fields) };
        _context.Invalid(fields.Location, "A server needs either 'command' or 'url': give one of them.");
        return server;
    }

    private Uri? ReadUrl(LocatedNode field)
    {
        if (Uri.TryCreate(Expand(field), UriKind.Absolute, out var url) && url.Scheme is "http" or "https") return url;
        _context.Invalid(field, "This is not a URL: write one that starts with http:// or https://.");
        return null;
    }

    // Values are trimmed, because a token that came from a file often ends with a line break.
    private Dictionary<string, string> ReadHeaders(ObjectFields fields)
    {
        var headers = _entries.ReadPairs(fields, "headers").ToDictionary(static header => header.Key, static header => header.Value.Trim());
        foreach (var (name, _) in headers.Where(static header => !IsHeader(header.Key, header.Value)))
            _context.Invalid(fields.Location, $"The header '{DocumentPath.Shorten(name)}' has a character that HTTP forbids: remove it.");
        return headers;

        static bool IsHeader(string name, string value) =>
            name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.')
            && !value.AsSpan().ContainsAnyExceptInRange(' ', '~');
    }

    private string Expand(LocatedNode node) => Variable().Replace(node.Node.Value, match =>
    {
        var (name, fallback) = (match.Groups["name"].Value, match.Groups["default"]);
        var value = _variables(name);
        if (value is null && !fallback.Success)
            _context.Invalid(node, $"The variable '{DocumentPath.Shorten(name)}' is not set: set it for the node, or write the value.");
        return string.IsNullOrEmpty(value) ? fallback.Value : value;
    });
}
