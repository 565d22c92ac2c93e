using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Masks a run's sensitive data for display. It replaces the JSON members that <see cref="SensitivePaths"/> names. It also remembers the
/// values of those members, and replaces them in other members and in text, such as error messages. Instances are immutable. Swim.Client
/// compiles this file too.
/// </summary>
internal sealed class SensitiveMask
{
    // How much JSON is examined for a summary. It is small, because a page has a summary in each of its rows.
    private const int SummaryBytesMax = 8 << 10;

    // Each value is searched for in each text, so their number must be limited.
    private const int ValuesMax = 256;

    private const string DueMember = "swim-due";

    // These members hold copies of values under other names: a workflow method's private state, and the arguments of a compensation.
    private static readonly string[] CopyMembers = ["swim-state", "swim-extra"];

    // The result of an HTTP or shell task has the same data in several forms, so a mark covers the other forms too.
    private static readonly Dictionary<string, string[]> OtherForms = new(StringComparer.Ordinal)
    {
        ["BODY"] = ["BODYBASE64", "BODYTEXT", "JSON"],
        ["STDOUT"] = ["STDOUTBASE64", "JSON"],
        ["STDERR"] = ["STDERRBASE64"],
    };

    private readonly string[] _paths;

    // The remembered values.
    private readonly string[] _values;

    // Unmarked values that may be copies of sensitive ones. They have a limit of their own, so that they never displace marked values.
    private readonly string[] _possibleCopies;

    private SensitiveMask(string[] paths, string[] values, string[] possibleCopies, bool isIncomplete) =>
        (_paths, _values, _possibleCopies, IsIncomplete) = (paths, values, possibleCopies, isIncomplete);

    /// <summary>A mask for unknown values, which hides all JSON values and withholds all text.</summary>
    public static SensitiveMask Everything => new([SensitivePaths.All], [], [], isIncomplete: true);

    /// <summary>True if the mask knows at least one marked value.</summary>
    public bool HasValues => _values.Length > 0;

    /// <summary>True if the mask doesn't know all marked values. It then masks every JSON value, and withholds all text.</summary>
    public bool IsIncomplete { get; }

    private SensitiveCopies Copies => field ??= new([.. _values, .. _possibleCopies]);

    private SensitiveEncodings Encodings => field ??= new(_values.Concat(_possibleCopies));

    private string[] ShortValues => field ??= [.. _values.Where(static value => value.Length < SensitiveCopies.ValueLengthMin)];

    private SensitiveRemnants Remnants => field ??= new(_values);

    private bool WithholdsAllText => IsIncomplete || _values.Sum(static value => (long)value.Length) > SensitiveRemnants.LengthMax;

    /// <summary>Returns a mask that knows the sensitive values in <paramref name="json"/>, or null if there are no paths.</summary>
    public static SensitiveMask? Of(string paths, ReadOnlySpan<byte> json) =>
        paths.Length == 0 ? null : new SensitiveMask([], [], [], isIncomplete: false).With(paths, json);

    /// <summary>Returns a mask for these paths, which knows this mask's values and those in <paramref name="json"/>.</summary>
    public SensitiveMask With(string paths, ReadOnlySpan<byte> json)
    {
        var folded = SensitivePaths.Interpret(paths).Select(SensitivePaths.Fold);
        return WithPaths([.. folded.SelectMany(static path => (OtherForms.GetValueOrDefault(path) ?? []).Append(path))]).WithValuesIn(json);
    }

    /// <summary>
    /// Returns a mask that also knows the sensitive values in <paramref name="json"/>. It is incomplete if they are too many, or if the
    /// JSON is truncated or malformed.
    /// </summary>
    public SensitiveMask WithValuesIn(ReadOnlySpan<byte> json)
    {
        var found = new List<string>();
        var isWhole = Walk(json, isDocument: false, found, output: null);
        string[] values = [.. _values.Union(found)];
        return isWhole && values.Length == _values.Length
            ? this
            : new(_paths, [.. values.Take(ValuesMax)], _possibleCopies, IsIncomplete || !isWhole || values.Length > ValuesMax);
    }

    /// <summary>Returns a mask whose <see cref="HideInText"/> also masks the unmarked values in <paramref name="json"/>.</summary>
    public SensitiveMask WithPossibleCopies(ReadOnlySpan<byte> json)
    {
        var copies = Of(SensitivePaths.All, json)!;
        return new(_paths, _values, copies._values, IsIncomplete || copies.IsIncomplete);
    }

    /// <summary>Returns a mask that treats all values in <paramref name="json"/> as marked.</summary>
    public SensitiveMask WithAllValuesIn(ReadOnlySpan<byte> json) => With(SensitivePaths.All, json).WithPaths(_paths);

    /// <summary>Returns true if a top-level member with this name is marked.</summary>
    public bool Marks(string name) => IsSensitive([name], isDocument: false);

    /// <summary>Returns false if JSON has no marked member. That is much faster to find out than its values.</summary>
    public bool MayMatchIn(ReadOnlySpan<byte> json)
    {
        var text = SensitivePaths.Fold(new DecodedText(Encoding.UTF8.GetString(json)).DecodeJson().Text);
        return Array.Exists(
            _paths, path => path == SensitivePaths.All || text.AsSpan().IndexOf(path.AsSpan(path.LastIndexOf('.') + 1)) >= 0);
    }

    /// <summary>Masks a JSON value. If it is truncated or malformed, all values are masked, and the result is truncated too.</summary>
    public byte[] HideInJson(ReadOnlySpan<byte> json) => WithValuesIn(json).Rewrite(json, isDocument: false);

    /// <summary>Masks enough of a JSON value for a summary. If the JSON is too large to examine, all values are masked.</summary>
    public byte[] HideInStart(ReadOnlySpan<byte> json) =>
        json.Length <= SummaryBytesMax ? HideInJson(json) : Everything.Rewrite(json[..SummaryBytesMax], isDocument: false);

    /// <summary>Masks a workflow document. Paths match only within the arguments and inputs of its tasks.</summary>
    public byte[] HideInDocument(ReadOnlySpan<byte> json) => Rewrite(json, isDocument: true);

    /// <summary>Masks the known values in free text, or withholds the whole text if one may remain in it.</summary>
    public string HideInText(string text)
    {
        if (text.Length == 0) return text;
        return !WithholdsAllText && !Encodings.AreIn(text) && HideCopies(text) is var hidden && !Remnants.AreIn(hidden)
            ? hidden
            : SensitiveRemnants.Withheld;
    }

    /// <summary>Masks only the copies that can be recognized. Use it for data, and for descriptions that quote masked text.</summary>
    public string HideCopies(string text) => Copies.HideIn(text);

    private static byte[] Quote(string text) => [(byte)'"', .. Escape(text).EncodedUtf8Bytes, (byte)'"'];

    private static JsonEncodedText Escape(string text) => JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping);

    private static string TextOf(ref Utf8JsonReader reader) =>
        reader.ValueIsEscaped ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);

    // Returns the index of the first name that a user chose, or -1 in the parts of a document that define its structure.
    private static int FirstUserNameOf(List<string> names, bool isDocument) =>
        !isDocument ? 0 : names.FindIndex(static name => name is "arguments" or "input") is >= 0 and var index ? index + 1 : -1;

    private static bool HasWord(string text, string word)
    {
        for (var from = 0; text.IndexOf(word, from, StringComparison.Ordinal) is >= 0 and var start; from = start + 1)
        {
            if (IsBoundary(start - 1) && IsBoundary(start + word.Length)) return true;
        }

        return false;

        bool IsBoundary(int index) => index < 0 || index == text.Length || !char.IsAsciiLetterOrDigit(text[index]);
    }

    private SensitiveMask WithPaths(string[] paths) => new(paths, _values, _possibleCopies, IsIncomplete);

    private byte[] Rewrite(ReadOnlySpan<byte> json, bool isDocument)
    {
        var output = new ArrayBufferWriter<byte>(json.Length + 1);

        // Any member may be a copy of a value that isn't remembered.
        var mask = IsIncomplete ? WithPaths([SensitivePaths.All]) : this;
        mask.Walk(json, isDocument, found: null, output);
        return output.WrittenSpan.ToArray();
    }

    private bool IsSensitive(List<string> names, bool isDocument)
    {
        var first = FirstUserNameOf(names, isDocument);
        if (first < 0 || names is [DueMember]) return false;
        if (names is [.., var last] && CopyMembers.Contains(last)) return true;
        var path = SensitivePaths.Fold(names.Skip(first).Where(static name => name.Length > 0).Aggregate("", SensitivePaths.PathOf));
        return Array.Exists(_paths, marked => SensitivePaths.Matches(path, marked));
    }

    // Adds the sensitive values to `found`, or writes the masked JSON to `output`. Returns false if the JSON is truncated or malformed.
    private bool Walk(ReadOnlySpan<byte> source, bool isDocument, List<string>? found, ArrayBufferWriter<byte>? output)
    {
        // The space ends a top-level number, which the reader would otherwise take to be truncated.
        var json = source is [(byte)'{' or (byte)'[' or (byte)'"', ..] ? source : (byte[])[.. source, (byte)' '];
        var reader = new Utf8JsonReader(json, isFinalBlock: false, new JsonReaderState(new JsonReaderOptions { MaxDepth = int.MaxValue }));

        // The name of the current member at each depth, which is empty within an array.
        var names = new List<string>();
        var (copied, hiddenDepth, hiddenNames, token) = (0, -1, 0, JsonTokenType.None);
        try
        {
            while (reader.Read())
            {
                token = reader.TokenType;
                var (depth, end) = (reader.CurrentDepth, (int)reader.BytesConsumed);
                var isScalar = token is JsonTokenType.String or JsonTokenType.Number;
                byte[]? replacement = null;
                if (hiddenDepth < 0 && StartsSensitiveValue(ref reader, names, isDocument))
                    (hiddenDepth, replacement) = (depth, Quote(SensitiveCopies.Placeholder));

                var isShown = hiddenDepth < 0 && output is not null;
                if (isShown && _values.Length > 0)
                {
                    if (isScalar) replacement = HideToken(ref reader, names, isDocument);
                    else if (token == JsonTokenType.PropertyName) replacement = HideName(names, isDocument, ref hiddenNames);
                }
                else if (isScalar && hiddenDepth >= 0 && found is not null && !names.Exists(CopyMembers.Contains))
                {
                    if (TextOf(ref reader) is { Length: > 0 } value) found.Add(value);
                    if (token == JsonTokenType.Number) found.AddRange(SensitiveNumbers.OtherSpellingsOf(TextOf(ref reader)));
                }

                if (replacement is not null)
                {
                    output?.Write(json[copied..(int)reader.TokenStartIndex]);
                    output?.Write(replacement);
                }
                else if (isShown)
                {
                    output!.Write(json[copied..end]);
                }

                copied = end;
                if (depth == hiddenDepth && token is not (JsonTokenType.StartObject or JsonTokenType.StartArray)) hiddenDepth = -1;
            }

            if (names.Count == 0 && json[copied..].TrimStart(" \t\r\n"u8).IsEmpty) return true;

            // The JSON may end within a value.
            if (hiddenDepth < 0 && token is JsonTokenType.PropertyName or JsonTokenType.None)
                output?.Write(Quote(SensitiveCopies.Placeholder));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            // The rest can't be checked, so it is left out.
        }

        return false;
    }

    // Returns the replacement for a string or number, or null unless it contains a copy.
    private byte[]? HideToken(ref Utf8JsonReader reader, List<string> names, bool isDocument)
    {
        var written = TextOf(ref reader);
        var plain = reader.TokenType == JsonTokenType.Number ? SensitiveNumbers.PlainSpellingOf(written) : null;
        return (plain is null ? null : Hide(plain)) ?? Hide(written);

        byte[]? Hide(string text) => HideScalar(text, names, isDocument) is var hidden && hidden != text ? Quote(hidden) : null;
    }

    // A short value is recognized only as a whole word. A document's own settings aren't copies.
    private string HideScalar(string text, List<string> names, bool isDocument) =>
        FirstUserNameOf(names, isDocument) >= 0 && names is not [DueMember]
        && (Array.Exists(ShortValues, value => HasWord(text, value)) || Encodings.AreIn(text))
            ? SensitiveCopies.Placeholder
            : HideCopies(text);

    // Returns the replacement for a member's name and colon, or null unless the name contains a copy, as a dictionary's key can.
    private byte[]? HideName(List<string> names, bool isDocument, ref int count)
    {
        var (name, first) = (names[^1], FirstUserNameOf(names, isDocument));
        if (first < 0 || first == names.Count || name.StartsWith("swim-", StringComparison.Ordinal)) return null;
        var hidden = HideCopies(name);
        if (hidden == name || IsSensitive(names, isDocument)) return null;

        // The number keeps the names within an object distinct, which parsers require.
        return [.. Quote(++count == 1 ? hidden : $"{hidden} ({count})"), (byte)':'];
    }

    // Updates `names` for the reader's token, and returns true if the token is the start of a value to replace.
    private bool StartsSensitiveValue(ref Utf8JsonReader reader, List<string> names, bool isDocument)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.PropertyName:
                names[^1] = TextOf(ref reader);
                return false;
            case JsonTokenType.EndObject or JsonTokenType.EndArray:
                names.RemoveAt(names.Count - 1);
                return false;
            case JsonTokenType.StartObject or JsonTokenType.StartArray:
                // The outermost value and its elements keep their shape, which the dashboard relies on.
                if (names is [.., [_, ..] name] && !(isDocument && name is "arguments") && IsSensitive(names, isDocument))
                    return true;
                names.Add("");
                return false;
            default:
                return reader.TokenType != JsonTokenType.Null && IsSensitive(names, isDocument);
        }
    }
}
