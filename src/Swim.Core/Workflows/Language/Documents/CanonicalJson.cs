using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Writes canonical JSON, the form that Swim hashes and compares. It has no white space, names are sorted by their UTF-8 bytes, strings
/// have minimal escapes, and numbers are formatted by <see cref="JsonNumber.TextOf"/>. It resembles RFC 8785, except that numbers keep all
/// their digits instead of being rounded to a double. With <c>keepsSpelling</c>, a method writes the form of <see cref="UserJson"/>.
/// <para>Equal values produce equal bytes, with one exception. A number with more than 21 digits before the decimal point, or more than 6
/// zeros after it, keeps its original choice of whether to use an exponent. <see cref="HashedJson"/> makes those numbers equal too.</para>
/// </summary>
internal static class CanonicalJson
{
    /// <summary>Returns the canonical bytes of <paramref name="value"/>. A null reference is written as JSON null.</summary>
    public static byte[] Write(JsonNode? value) => Write(value, keepsSpelling: false);

    /// <summary>Returns the bytes of <paramref name="value"/>, in which members may keep their order and numbers their spelling.</summary>
    public static byte[] Write(JsonNode? value, bool keepsSpelling)
    {
        var buffer = CanonicalBuffer.Rent();
        Write(buffer, value, keepsSpelling);
        return buffer.Finish();
    }

    /// <summary>Returns the canonical bytes of <paramref name="value"/>, without its source locations.</summary>
    public static byte[] Write(DocumentNode value) => WriteWithin(value, int.MaxValue)!;

    /// <summary>Returns the canonical bytes of a value, or null as soon as they exceed <paramref name="bytesMax"/>.</summary>
    internal static byte[]? WriteWithin(DocumentNode value, int bytesMax, bool keepsSpelling = false)
    {
        var buffer = CanonicalBuffer.Rent();
        return TryWrite(buffer, value, bytesMax, keepsSpelling) ? buffer.Finish() : null;
    }

    /// <summary>Returns the canonical form of <paramref name="value"/> as a string.</summary>
    public static string ToText(JsonNode? value) => System.Text.Encoding.UTF8.GetString(Write(value));

    /// <summary>
    /// Parses untrusted JSON without throwing. Returns false if it is malformed, has a duplicate name, or is too deep or too large.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> utf8, out JsonNode? value)
    {
        value = null;
        if (JsonDocumentReader.Read(utf8).Root is not { } root) return false;
        value = root.ToJsonNode();
        return true;
    }

    internal static void Write(CanonicalBuffer buffer, JsonNode? value, bool keepsSpelling = false)
    {
        switch (value)
        {
            case JsonObject members:
                buffer.Open('{');
                var ordered = members.ToArray();
                if (!keepsSpelling) Array.Sort(ordered, static (left, right) => Utf8Order.Instance.Compare(left.Key, right.Key));
                foreach (var (name, member) in ordered)
                {
                    buffer.Name(name);
                    Write(buffer, member, keepsSpelling);
                }
                buffer.Close('}');
                break;
            case JsonArray items:
                buffer.Open('[');
                foreach (var item in items)
                {
                    buffer.Item();
                    Write(buffer, item, keepsSpelling);
                }
                buffer.Close(']');
                break;
            case JsonValue number when keepsSpelling && number.GetValueKind() == JsonValueKind.Number:
                buffer.Raw(number.ToJsonString());
                break;
            default:
                buffer.Scalar(value);
                break;
        }
    }

    private static bool TryWrite(CanonicalBuffer buffer, DocumentNode value, int bytesMax, bool keepsSpelling)
    {
        if (value.Kind == DocumentKind.Text && value.Written.Length > bytesMax - buffer.Length) return false;

        // A value without a line was computed, so it has no spelling to keep.
        var isAsSent = keepsSpelling && value.Line > 0;
        switch (value.Kind)
        {
            case DocumentKind.Map:
                buffer.Open('{');
                foreach (var member in isAsSent ? value.Members : Sorted(value.Members))
                {
                    buffer.Name(member.Name);
                    if (!TryWrite(buffer, member.Value, bytesMax, keepsSpelling)) return false;
                }
                buffer.Close('}');
                break;
            case DocumentKind.List:
                buffer.Open('[');
                foreach (var item in value.Items)
                {
                    buffer.Item();
                    if (!TryWrite(buffer, item, bytesMax, keepsSpelling)) return false;
                }
                buffer.Close(']');
                break;
            case DocumentKind.Text: buffer.Text(value.Value); break;
            case DocumentKind.Number: buffer.Raw(isAsSent ? value.Written : value.Value); break;
            case DocumentKind.Boolean: buffer.Raw(value.IsTrue ? "true" : "false"); break;
            default: buffer.Raw("null"); break;
        }

        return buffer.Length <= bytesMax;
    }

    private static IReadOnlyList<DocumentMember> Sorted(IReadOnlyList<DocumentMember> members)
    {
        if (members.Count < 2) return members;
        var sorted = members.ToArray();
        Array.Sort(sorted, static (left, right) => Utf8Order.Instance.Compare(left.Name, right.Name));
        return sorted;
    }
}
