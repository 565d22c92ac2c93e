using System.Text.RegularExpressions;

namespace Swim.Node.Http;

/// <summary>
/// Extracts the comments of messages and fields from the API's embedded proto files, for the OpenAPI description. Compiled descriptors
/// don't contain comments. This isn't a full parser: it relies on those files having one declaration per line.
/// </summary>
internal sealed partial class ProtoComments
{
    private readonly Dictionary<string, string> _commentsByName = new(StringComparer.Ordinal);
    private readonly List<string> _precedingLines = [];
    private string _currentType = "";

    private ProtoComments()
    {
    }

    /// <summary>Reads the proto files that are embedded in this assembly.</summary>
    public static ProtoComments Read()
    {
        var comments = new ProtoComments();
        foreach (var file in new[] { "workflows.proto", "cluster.proto", "workers.proto", "schedules.proto", "namespaces.proto" })
        {
            using var reader = new StreamReader(typeof(ProtoComments).Assembly.GetManifestResourceStream(file)!);
            while (reader.ReadLine() is { } line) comments.Add(line);
        }

        return comments;
    }

    /// <summary>
    /// Returns the comment of a message or an enum, or of a member if the name has the form <c>Type.member</c>. Returns null if there is
    /// none.
    /// </summary>
    public string? Of(string name) => _commentsByName.GetValueOrDefault(name);

    private void Add(string line)
    {
        if (CommentLine().Match(line) is { Success: true } comment)
        {
            _precedingLines.Add(comment.Groups[1].Value);
            return;
        }

        if (TypeDeclaration().Match(line) is { Success: true } declaration) Store(_currentType = declaration.Groups[1].Value, "");
        else if (MemberDeclaration().Match(line) is { Success: true } member)
            Store($"{_currentType}.{member.Groups[1].Value}", member.Groups[2].Value);
        _precedingLines.Clear();
    }

    private void Store(string name, string trailingComment)
    {
        var text = string.Join(' ', [.. _precedingLines, trailingComment]).Trim();
        if (text.Length > 0) _commentsByName[name] = text;
    }

    [GeneratedRegex(@"^\s*// ?(.*)$")]
    private static partial Regex CommentLine();

    [GeneratedRegex(@"^(?:message|enum) (\w+) \{")]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@"^\s+(?:[\w.<>, ]+ )?(\w+) = \d+;(?:\s*// ?(.*))?$")]
    private static partial Regex MemberDeclaration();
}
