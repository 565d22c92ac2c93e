using System.Text.RegularExpressions;

namespace Swim.Node.Http;

/// <summary>
/// Extracts the comments of messages and fields from the API's embedded proto files, for the OpenAPI description. Compiled descriptors
/// don't contain comments. This isn't a full parser: it relies on those files having one declaration per line.
/// </summary>
internal sealed partial class ProtoComments
{
    private readonly Dictionary<string, string> _texts = new(StringComparer.Ordinal);
    private readonly List<string> _above = [];
    private string _owner = "";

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
    public string? Of(string name) => _texts.GetValueOrDefault(name);

    private void Add(string line)
    {
        if (Remark().Match(line) is { Success: true } remark)
        {
            _above.Add(remark.Groups[1].Value);
            return;
        }

        if (Opening().Match(line) is { Success: true } opening) Keep(_owner = opening.Groups[1].Value, "");
        else if (Member().Match(line) is { Success: true } member) Keep($"{_owner}.{member.Groups[1].Value}", member.Groups[2].Value);
        _above.Clear();
    }

    private void Keep(string name, string beside)
    {
        var text = string.Join(' ', [.. _above, beside]).Trim();
        if (text.Length > 0) _texts[name] = text;
    }

    [GeneratedRegex(@"^\s*// ?(.*)$")]
    private static partial Regex Remark();

    [GeneratedRegex(@"^(?:message|enum) (\w+) \{")]
    private static partial Regex Opening();

    [GeneratedRegex(@"^\s+(?:[\w.<>, ]+ )?(\w+) = \d+;(?:\s*// ?(.*))?$")]
    private static partial Regex Member();
}
