using System.Text;
using System.Text.Json;

namespace Swim.Core.Workflows;

/// <summary>
/// Summarizes a workflow's input in one short line that looks like the arguments of a call, such as <c>orderId: 7, locale: "de"</c>. Lists
/// of workflows display this summary. Only the start of the input is read, so the cost doesn't grow with its size.
/// </summary>
internal static class InputSummary
{
    /// <summary>The maximum number of characters in a summary.</summary>
    public const int LengthMax = 160;

    // This is long enough for a GUID in quotes.
    private const int ValueLengthMax = 48;
    private const int ReadBytesMax = 4_096;
    private const string Ellipsis = "…";
    private const string InternalPrefix = "swim-";

    /// <summary>
    /// Summarizes stored JSON, which may be truncated. Returns an empty string for a JSON null, and for a malformed object.
    /// </summary>
    public static string Of(ReadOnlySpan<byte> json)
    {
        if (json is not [(byte)'{', ..]) return json.SequenceEqual("null"u8) ? "" : Truncate(json, LengthMax);
        try
        {
            return Truncate(MembersOf(WithoutNulls(json[..Math.Min(json.Length, ReadBytesMax)])), LengthMax);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    private static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> json) =>
        new(json, isFinalBlock: false, new JsonReaderState(new JsonReaderOptions { MaxDepth = ReadBytesMax }));

    // Removes null properties, which would crowd out the properties that identify an entity. Null array elements stay, because their
    // positions matter.
    private static ReadOnlySpan<byte> WithoutNulls(ReadOnlySpan<byte> json)
    {
        if (json.IndexOf(":null"u8) < 0) return json;
        var (kept, from) = (new List<byte>(json.Length), 0);
        for (var reader = ReaderOf(json); reader.Read();)
        {
            var start = (int)reader.TokenStartIndex;
            if (reader.TokenType != JsonTokenType.PropertyName || !reader.Read() || reader.TokenType != JsonTokenType.Null) continue;
            kept.AddRange(json[from..start]);
            from = (int)reader.BytesConsumed;
            if (json[from..] is [(byte)',', ..]) from++;
            else if (kept[^1] == ',') kept.RemoveAt(kept.Count - 1);
        }

        kept.AddRange(json[from..]);
        return kept.ToArray();
    }

    private static string MembersOf(ReadOnlySpan<byte> json)
    {
        var reader = ReaderOf(json);
        var text = new StringBuilder();
        reader.Read();
        while (text.Length <= LengthMax && reader.Read())
        {
            if (reader.TokenType == JsonTokenType.EndObject) return text.ToString();
            var name = Truncate(reader.ValueSpan, ValueLengthMax);
            var start = (int)reader.BytesConsumed;
            var isComplete = reader.Read() && reader.TrySkip();

            // If the client supplied a display text, that text replaces the whole summary.
            if (name == JobConventions.CallMember && isComplete && reader.TokenType == JsonTokenType.String)
                return string.Concat(reader.GetString()!.Select(static unit => char.IsControl(unit) ? ' ' : unit));
            var value = isComplete ? json[start..(int)reader.BytesConsumed] : json[start..];
            if (name == JobConventions.ValueMember) Add(text, Truncate(value, LengthMax));
            else if (!name.StartsWith(InternalPrefix, StringComparison.Ordinal)) Add(text, $"{name}: {Truncate(value, ValueLengthMax)}");
            if (!isComplete) break;
        }

        return Add(text, Ellipsis).ToString();
    }

    private static StringBuilder Add(StringBuilder text, string member) => text.Append(text.Length > 0 ? ", " : "").Append(member);

    // A character takes at most four bytes, so if this shortens the text, the overload below shortens it again and appends the ellipsis.
    private static string Truncate(ReadOnlySpan<byte> text, int length) =>
        Truncate(Encoding.UTF8.GetString(text[..Math.Min(text.Length, 4 * (length + 1))]), length);

    private static string Truncate(string text, int length) => text.Length <= length
        ? text
        : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[length - 2]) ? length - 2 : length - 1), Ellipsis);
}
