using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Api;

/// <summary>
/// Finds the text of a search in a workflow, ignoring case and how accents are composed. Workflows in memory and rows in history files use
/// the same method, so that a search doesn't depend on where a workflow is stored. The class isn't thread-safe.
/// </summary>
internal sealed class TextMatcher
{
    // A shorter run of ASCII characters would occur in too many blocks to rule any out.
    private const int AsciiRunMin = 4;

    private readonly string[] _spellings;

    // For each spelling, a part that consists of ASCII characters. The array is null if a spelling has no such part that is long enough.
    private readonly string[]? _asciiRuns;

    // For each spelling, a part that neither a summary nor a short escape can produce. The array is null if a spelling has no such part.
    private readonly string[]? _words;
    private char[] _buffer = [];

    /// <summary>Screens show some values as JSON and others as plain text, so the text matches both with and without escapes.</summary>
    public TextMatcher(string text)
    {
        string[] spellings = [text, CanonicalJson.ToText(text)[1..^1], Unescape(text)];
        _spellings = [.. spellings.Select(SearchableValues.EscapeSeparator).Select(UnicodeComposer.Compose).Distinct()];
        var runs = Array.ConvertAll(_spellings, LongestAsciiRunOf);
        if (runs.Zip(_spellings).All(static pair => pair.First.Length >= Math.Min(AsciiRunMin, pair.Second.Length))) _asciiRuns = runs;
        var words = Array.ConvertAll(_spellings, LongestWordOf);
        if (!words.Contains("")) _words = words;
    }

    /// <summary>Returns true if any of a workflow's searchable parts contains the text.</summary>
    public bool Matches(string name, string key, IReadOnlyList<string> labels, string inputSummary, string values)
    {
        for (var at = 0; at < labels.Count; at++)
        {
            if (IsIn(labels[at])) return true;
        }

        return IsIn(name) || IsIn(key) || IsIn(inputSummary) || IsIn(values);
    }

    public bool IsIn(string text) => ContainsAny(UnicodeComposer.Compose(text), _spellings);

    /// <summary>
    /// Returns false if none of the UTF-8 strings in a serialized structure contains the text. That is much faster than deserializing it.
    /// </summary>
    public bool MayBeIn(ReadOnlySpan<byte> serialized)
    {
        if (_asciiRuns is not null) return ContainsAny(Widen(serialized), _asciiRuns);
        Utf8.ToUtf16(serialized, BufferFor(serialized), out _, out var length);

        // The text can't be composed here, because the bytes that follow a string may look like an accent.
        return ContainsAny(_buffer.AsSpan(0, length), _spellings) || UnicodeComposer.MayChange(_buffer.AsSpan(0, length));
    }

    /// <summary>
    /// Returns false if the text is in none of the strings in these bytes, nor in the summary or the values of any unmasked JSON in them.
    /// </summary>
    public bool MayBeInJson(ReadOnlySpan<byte> bytes) => _words is null || bytes.IndexOf(@"\u"u8) >= 0 || ContainsAny(Widen(bytes), _words);

    // Widening the bytes preserves ASCII text, and is faster than decoding data of which much isn't UTF-8.
    private ReadOnlySpan<char> Widen(ReadOnlySpan<byte> bytes) => BufferFor(bytes).AsSpan(0, Encoding.Latin1.GetChars(bytes, _buffer));

    private char[] BufferFor(ReadOnlySpan<byte> bytes) => _buffer.Length < bytes.Length ? _buffer = new char[2 * bytes.Length] : _buffer;

    private static bool ContainsAny(ReadOnlySpan<char> text, string[] parts)
    {
        foreach (var part in parts)
        {
            if (text.Contains(part, StringComparison.OrdinalIgnoreCase)) return true;
        }

        return false;
    }

    private static string LongestAsciiRunOf(string text) => LongestRunOf(text, char.IsAscii);

    private static string LongestWordOf(string text) =>
        LongestRunOf(text, static unit => char.IsAsciiLetterOrDigit(unit) || unit is '@' or '.' or '-' or '_');

    private static string LongestRunOf(string text, Func<char, bool> belongs) =>
        text.Split([.. text.Where(unit => !belongs(unit)).DefaultIfEmpty('\u0080')]).MaxBy(static run => run.Length)!;

    // Returns the text itself unless it is the valid content of a JSON string.
    private static string Unescape(string text)
    {
        if (!text.Contains('\\')) return text;
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes($"\"{text}\""));
        try
        {
            return reader.Read() && reader.GetString() is { } plain && !reader.Read() ? plain : text;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return text;
        }
    }
}
