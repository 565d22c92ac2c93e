using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows.Documents;

/// <summary>
/// The one byte form of a JSON value: no white space, names sorted by their UTF-8 bytes, strings with the fewest escapes, numbers as
/// <see cref="JsonNumber.TextOf"/> writes them. In the manner of RFC 8785, except that numbers keep all their digits instead of being
/// rounded to a double. Equal values have equal bytes, but for numbers of more than 21 digits before the point or 6 zeros after it,
/// which keep the exponent that they were written with or without; <see cref="HashedJson"/> makes those equal too.
/// </summary>
public static class CanonicalJson
{
    /// <summary>The bytes of <paramref name="value"/>; a null reference is JSON null.</summary>
    public static byte[] Write(JsonNode? value)
    {
        var buffer = CanonicalBuffer.Rent();
        Write(buffer, value);
        return buffer.Finish();
    }

    /// <summary>The bytes of <paramref name="value"/>, places forgotten.</summary>
    public static byte[] Write(DocumentNode value) => WriteWithin(value, int.MaxValue)!;

    /// <summary>The same; null as soon as it is clear that they are more than <paramref name="bytesMax"/>.</summary>
    internal static byte[]? WriteWithin(DocumentNode value, int bytesMax)
    {
        var buffer = CanonicalBuffer.Rent();
        return TryWrite(buffer, value, bytesMax) ? buffer.Finish() : null;
    }

    /// <summary>The text of <paramref name="value"/>.</summary>
    public static string ToText(JsonNode? value) => System.Text.Encoding.UTF8.GetString(Write(value));

    /// <summary>Reads any JSON from elsewhere without throwing; false when it is malformed, doubled, too deep or too large.</summary>
    public static bool TryRead(ReadOnlySpan<byte> utf8, out JsonNode? value)
    {
        value = null;
        if (JsonDocumentReader.Read(utf8).Root is not { } root) return false;
        value = root.ToJsonNode();
        return true;
    }

    internal static void Write(CanonicalBuffer buffer, JsonNode? value)
    {
        switch (value)
        {
            case JsonObject members:
                buffer.Open('{');
                var sorted = members.ToArray();
                Array.Sort(sorted, static (one, other) => Utf8Order.Instance.Compare(one.Key, other.Key));
                foreach (var (name, member) in sorted)
                {
                    buffer.Name(name);
                    Write(buffer, member);
                }
                buffer.Close('}');
                break;
            case JsonArray items:
                buffer.Open('[');
                foreach (var item in items)
                {
                    buffer.Item();
                    Write(buffer, item);
                }
                buffer.Close(']');
                break;
            default:
                buffer.Scalar(value);
                break;
        }
    }

    private static bool TryWrite(CanonicalBuffer buffer, DocumentNode value, int bytesMax)
    {
        if (value.Kind == DocumentKind.Text && value.Written.Length > bytesMax - buffer.Length) return false;
        switch (value.Kind)
        {
            case DocumentKind.Map:
                buffer.Open('{');
                foreach (var member in Sorted(value.Members))
                {
                    buffer.Name(member.Name);
                    if (!TryWrite(buffer, member.Value, bytesMax)) return false;
                }
                buffer.Close('}');
                break;
            case DocumentKind.List:
                buffer.Open('[');
                foreach (var item in value.Items)
                {
                    buffer.Item();
                    if (!TryWrite(buffer, item, bytesMax)) return false;
                }
                buffer.Close(']');
                break;
            case DocumentKind.Text: buffer.Text(value.Value); break;
            case DocumentKind.Number: buffer.Raw(value.Value); break;
            case DocumentKind.Boolean: buffer.Raw(value.IsTrue ? "true" : "false"); break;
            default: buffer.Raw("null"); break;
        }

        return buffer.Length <= bytesMax;
    }

    private static IReadOnlyList<DocumentMember> Sorted(IReadOnlyList<DocumentMember> members)
    {
        if (members.Count < 2) return members;
        var sorted = members.ToArray();
        Array.Sort(sorted, static (one, other) => Utf8Order.Instance.Compare(one.Name, other.Name));
        return sorted;
    }
}
