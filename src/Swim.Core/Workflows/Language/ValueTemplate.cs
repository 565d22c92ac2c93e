using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swim.Core.Workflows;

/// <summary>
/// A string from a document, parsed into literal text and <see cref="ValueReference"/> parts. If the string consists of a single reference,
/// it stands for the referenced value with its JSON type. Otherwise, each value is inserted into the text: a string unchanged, and any
/// other value as canonical JSON. A doubled dollar sign is an escape, so <c>$$OUTPUT[</c> and <c>$$INPUT</c> produce the text
/// <c>$OUTPUT[</c> and <c>$INPUT</c>.
/// </summary>
internal sealed class ValueTemplate
{
    private readonly List<(string Literal, ValueReference? Reference)> _parts = [];

    private ValueTemplate()
    {
    }

    /// <summary>The parts, in order. Each part is either literal text or a reference.</summary>
    public IReadOnlyList<(string Literal, ValueReference? Reference)> Parts => _parts;

    /// <summary>The references, in order.</summary>
    public IEnumerable<ValueReference> References => _parts.Select(part => part.Reference).OfType<ValueReference>();

    /// <summary>The reference, if the string consists of nothing else. It is null otherwise.</summary>
    public ValueReference? Whole => _parts is [(_, { } only)] ? only : null;

    /// <summary>
    /// Returns true if <paramref name="text"/> may contain a reference or an escape, even a malformed one. This is a quick way to skip
    /// plain strings.
    /// </summary>
    public static bool IsIn(string text) =>
        text.Contains(ValueReference.OutputMarker, StringComparison.Ordinal)
            || text.Contains(ValueReference.InputMarker, StringComparison.Ordinal);

    /// <summary>Parses a string. If a reference is malformed, returns null and describes the error in <paramref name="fault"/>.</summary>
    public static ValueTemplate? Parse(string text, out string fault)
    {
        fault = "";
        var template = new ValueTemplate();
        var literal = new StringBuilder();
        for (var at = 0; at < text.Length;)
        {
            var rest = text.AsSpan(at);

            // A doubled dollar sign escapes the marker that follows, so the marker is copied as literal text.
            if (rest[0] == '$' && ValueReference.Begins(rest[1..], out var escaped))
            {
                literal.Append(rest.Slice(1, escaped));
                at += 1 + escaped;
            }
            else if (ValueReference.Begins(rest, out _))
            {
                if (ValueReference.Parse(rest, out var length, out fault) is not { } reference) return null;
                template.AddLiteral(literal);
                template._parts.Add(("", reference));
                at += length;
            }
            else
            {
                literal.Append(text[at++]);
            }
        }
        template.AddLiteral(literal);

        // A single reference followed only by a dot is probably an unfinished path, rather than a sentence.
        if (template._parts is not [(_, { TakesPath: true }), (".", null)]) return template;
        fault = "the path ends in a dot";
        return null;
    }

    /// <summary>Returns every well-formed reference in the strings of <paramref name="value"/>.</summary>
    public static IEnumerable<ValueReference> ReferencesIn(JsonNode? value) => value switch
    {
        JsonObject members => members.SelectMany(member => ReferencesIn(member.Value)),
        JsonArray items => items.SelectMany(ReferencesIn),
        not null when value.GetValueKind() == JsonValueKind.String && IsIn(value.GetValue<string>()) =>
            Parse(value.GetValue<string>(), out _)?.References ?? [],
        _ => [],
    };

    /// <summary>Returns the text with each reference replaced by the value that <paramref name="valueOf"/> returns for it.</summary>
    public string Fill(Func<ValueReference, JsonNode?> valueOf)
    {
        var filled = new StringBuilder();
        foreach (var (literal, reference) in _parts) filled.Append(reference is null ? literal : TextOf(valueOf(reference)));
        return filled.ToString();
    }

    /// <summary>Converts the references in a stored string to the syntax that users write.</summary>
    public static string ToShown(string text) => IsIn(text) && Parse(text, out _) is { } template
        ? template.Fill(static reference => reference.Write(anyScript: true))
        : text;

    /// <summary>Returns the text to insert for a value: a string unchanged, and any other value as canonical JSON.</summary>
    internal static string TextOf(JsonNode? value) =>
        value?.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : CanonicalJson.ToText(value);

    private void AddLiteral(StringBuilder literal)
    {
        if (literal.Length > 0) _parts.Add((literal.ToString(), null));
        literal.Clear();
    }
}
