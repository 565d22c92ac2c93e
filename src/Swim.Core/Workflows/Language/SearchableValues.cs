using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Swim.Core.Workflows;

/// <summary>
/// Collects the text that a search matches in addition to a workflow's <see cref="InputSummary"/>: the strings and numbers of the input
/// that the summary omits, shortens or escapes, and the headers. History files store this text, so its size is limited.
/// </summary>
internal static class SearchableValues
{
    /// <summary>A longer value is truncated, so that a document or a message body leaves room for the values after it.</summary>
    public const int ValueLengthMax = 256;

    /// <summary>No value of the input is added beyond this many characters. All headers are added, because they are small.</summary>
    public const int LengthMax = 2_048;

    private const char Separator = '\0';

    /// <summary>
    /// Returns the values without JSON escapes, and each header as <c>name: value</c>. The input is stored JSON that may be truncated,
    /// and its sensitive values must already be masked.
    /// </summary>
    public static string Of(ReadOnlySpan<byte> input, ReadOnlySpan<byte> headers, string summary)
    {
        StringBuilder? text = null;
        Add(ref text, input, summary, withNames: false);
        Add(ref text, headers, "", withNames: true);
        return text?.ToString() ?? "";
    }

    /// <summary>
    /// Returns true if stored values may lack some headers. Release 0.7 added no header beyond <see cref="LengthMax"/> characters of them.
    /// </summary>
    public static bool MayLackHeaders(string values) => values.Split(Separator).SkipLast(1).Reverse()
        .TakeWhile(static value => value.Contains(": ", StringComparison.Ordinal)).Sum(static header => header.Length + 1) >= LengthMax;

    /// <summary>Escapes the character that separates the values. A search's text must be escaped too, so that it can't match one.</summary>
    public static string EscapeSeparator(string text) => text.Replace("\0", @"\u0000", StringComparison.Ordinal);

    private static void Add(ref StringBuilder? text, ReadOnlySpan<byte> json, string summary, bool withNames)
    {
        if (json.IsEmpty) return;
        var (buffer, name) = (ArrayPool<char>.Shared.Rent(json.Length), "");
        var reader = new Utf8JsonReader(json, isFinalBlock: false, new JsonReaderState(new JsonReaderOptions { MaxDepth = json.Length }));
        try
        {
            while ((withNames || (text?.Length ?? 0) < LengthMax) && reader.Read())
            {
                if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 })
                {
                    if (withNames) name = $"{reader.GetString()}: ";
                    if (IsInternal(ref reader) && !reader.TrySkip()) break;
                }
                else if (ValueOf(ref reader, buffer) is var value && !summary.AsSpan().Contains(value, StringComparison.Ordinal))
                {
                    var escaped = value.Contains(Separator) ? EscapeSeparator(value.ToString()) : value;
                    (text ??= new()).Append(name).Append(escaped).Append(Separator);
                }
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // No node writes malformed JSON, but it must not prevent archiving. The values before the error remain searchable.
        }
        finally
        {
            ArrayPool<char>.Shared.Return(buffer);
        }
    }

    private static bool IsInternal(ref Utf8JsonReader reader) => reader.ValueSpan.StartsWith("swim-"u8)
        && !reader.ValueTextEquals(JobConventions.ValueMember) && !reader.ValueTextEquals(JobConventions.CallMember);

    // Returns an empty span for every token that is neither a string nor a number.
    private static ReadOnlySpan<char> ValueOf(scoped ref Utf8JsonReader reader, char[] buffer)
    {
        var length = reader.TokenType switch
        {
            JsonTokenType.String => reader.CopyString(buffer),
            JsonTokenType.Number => Encoding.UTF8.GetChars(reader.ValueSpan, buffer),
            _ => 0,
        };
        if (length > ValueLengthMax) length = char.IsHighSurrogate(buffer[ValueLengthMax - 1]) ? ValueLengthMax + 1 : ValueLengthMax;
        return buffer.AsSpan(0, length);
    }
}
