using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>The type of a <see cref="DocumentNode"/>, which is one of the six JSON types.</summary>
internal enum DocumentKind
{
    /// <summary>JSON null.</summary>
    Null,

    /// <summary>A Boolean.</summary>
    Boolean,

    /// <summary>A number, kept with all its digits.</summary>
    Number,

    /// <summary>A string.</summary>
    Text,

    /// <summary>An array.</summary>
    List,

    /// <summary>An object, whose member names are unique.</summary>
    Map,
}

/// <summary>One member of an object, with the location of its name.</summary>
/// <param name="Name">The name as it was written, before aliases are resolved.</param>
/// <param name="Line">The line of the name, starting at 1.</param>
/// <param name="Column">The column of the name in characters, starting at 1.</param>
/// <param name="Value">The member's value.</param>
internal sealed record DocumentMember(string Name, int Line, int Column, DocumentNode Value);

/// <summary>
/// A value in a parsed document, with its line and column so that validation errors can point to it. JSON and YAML documents are parsed
/// into the same immutable tree, which is never deeper than <see cref="DocumentLimits.DepthMax"/>.
/// </summary>
internal sealed class DocumentNode
{
    // With fewer members, a linear search is faster than a dictionary.
    private const int IndexThreshold = 16;

    private Dictionary<string, DocumentNode>? _byName;

    private DocumentNode(DocumentKind kind, int line, int column) => (Kind, Line, Column) = (kind, line, column);

    /// <summary>The value's JSON type.</summary>
    public DocumentKind Kind { get; }

    /// <summary>The line of the value's first character, starting at 1.</summary>
    public int Line { get; }

    /// <summary>The column of the value's first character, starting at 1.</summary>
    public int Column { get; }

    /// <summary>
    /// The value of a string, or a number as normalized by <see cref="JsonNumber.TextOf"/>. It is empty for the other kinds.
    /// </summary>
    public string Value => Kind == DocumentKind.Number ? JsonNumber.TextOf(Written) : Written;

    /// <summary>
    /// The same as <see cref="Value"/>, except that a number has its original spelling, such as <c>3.10</c> or <c>1234567e8</c>.
    /// </summary>
    public string Written { get; private init; } = "";

    /// <summary>The value of a Boolean. It is false for the other kinds.</summary>
    public bool IsTrue { get; private init; }

    /// <summary>The elements of an array. It is empty for the other kinds.</summary>
    public IReadOnlyList<DocumentNode> Items { get; private init; } = [];

    /// <summary>The members of an object, in document order and with unique names. It is empty for the other kinds.</summary>
    public IReadOnlyList<DocumentMember> Members { get; private init; } = [];

    /// <summary>Creates a null.</summary>
    public static DocumentNode Null(int line, int column) => new(DocumentKind.Null, line, column);

    /// <summary>Creates a Boolean.</summary>
    public static DocumentNode Boolean(bool value, int line, int column) => new(DocumentKind.Boolean, line, column) { IsTrue = value };

    /// <summary>Creates a string.</summary>
    public static DocumentNode Text(string value, int line, int column) => new(DocumentKind.Text, line, column) { Written = value };

    /// <summary>Creates a number. The caller must ensure that <see cref="JsonNumber.TryParse"/> accepts the text.</summary>
    public static DocumentNode Number(string written, int line, int column) => new(DocumentKind.Number, line, column) { Written = written };

    /// <summary>Creates an array.</summary>
    public static DocumentNode List(IReadOnlyList<DocumentNode> items, int line, int column) =>
        new(DocumentKind.List, line, column) { Items = items };

    /// <summary>Creates an object. The caller must ensure that the names are unique.</summary>
    public static DocumentNode Map(IReadOnlyList<DocumentMember> members, int line, int column) =>
        new(DocumentKind.Map, line, column) { Members = members };

    /// <summary>Creates an object that has its JSON in <see cref="Written"/> instead of having members.</summary>
    public static DocumentNode Unparsed(string json, int line, int column) => new(DocumentKind.Map, line, column) { Written = json };

    /// <summary>Returns the value of a member, or null if there is none. The cost doesn't grow with the number of members.</summary>
    public DocumentNode? Find(string name)
    {
        if (Members.Count >= IndexThreshold)
            return (_byName ??= Members.ToDictionary(static member => member.Name, static member => member.Value)).GetValueOrDefault(name);
        for (var at = 0; at < Members.Count; at++)
        {
            if (Members[at].Name == name) return Members[at].Value;
        }

        return null;
    }

    /// <summary>Converts the value to a new JSON tree without locations. Numbers keep their original spelling.</summary>
    public JsonNode? ToJsonNode() => Kind switch
    {
        DocumentKind.Boolean => JsonValue.Create(IsTrue),
        DocumentKind.Number => JsonNode.Parse(Written),
        DocumentKind.Text => JsonValue.Create(Value),
        DocumentKind.List => new JsonArray([.. Items.Select(item => item.ToJsonNode())]),
        DocumentKind.Map => ToJsonObject(),
        _ => null,
    };

    /// <summary>Converts the members to a new <see cref="JsonObject"/>, which is empty for the other kinds.</summary>
    public JsonObject ToJsonObject()
    {
        var result = new JsonObject();
        foreach (var member in Members) result.Add(member.Name, member.Value.ToJsonNode());
        return result;
    }

    /// <summary>Returns the value's type in words for messages, such as "an object" or "a number".</summary>
    public string Describe() => Kind switch
    {
        DocumentKind.Null => "null",
        DocumentKind.Boolean => IsTrue ? "true" : "false",
        DocumentKind.Number => "a number",
        DocumentKind.Text => "a string",
        DocumentKind.List => "a list",
        _ => "an object",
    };
}
