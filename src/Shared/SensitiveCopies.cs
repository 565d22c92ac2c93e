using System.Text;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Masks copies of sensitive values in text. Encoders differ in which characters they escape and how, so the text is decoded instead of the
/// values being encoded. Instances are immutable. Swim.Client compiles this file too.
/// </summary>
internal sealed class SensitiveCopies(string[] values)
{
    public const string Placeholder = "***";

    /// <summary>A shorter value would match unrelated text by chance.</summary>
    public const int ValueLengthMin = 4;

    // The number of characters by which a truncated copy is recognized.
    private const int StartLength = 16;

    // Some URL encoders keep the escapes that a value already has, so that decoding their output decodes the value too.
    private readonly string[] _patterns =
    [
        .. values.Concat(values.Select(static value => new DecodedText(value).DecodeUrl().Text))
            .Where(static value => value.Length >= ValueLengthMin).Select(Fold).Distinct(),
    ];

    public string HideIn(string text)
    {
        if (_patterns.Length == 0 || text.Length < ValueLengthMin || text == SensitiveRemnants.Withheld) return text;

        // Nothing is replaced until all forms were searched, because one form may match only the part of a copy before its first escape.
        bool[]? isHidden = null;
        var plain = new DecodedText(text);
        var (json, url) = (plain.DecodeJson(), plain.DecodeUrl());
        Mark(plain, ref isHidden);
        if (url != plain) Mark(url, ref isHidden);
        if (json != plain) Mark(json, ref isHidden);
        if (json != plain && json.DecodeUrl() is var both && both != json) Mark(both, ref isHidden);
        if (isHidden is null) return text;

        var hidden = new StringBuilder();
        for (var index = 0; index < text.Length; index++)
        {
            if (!isHidden[index]) hidden.Append(text[index]);
            else if (index == 0 || !isHidden[index - 1]) hidden.Append(Placeholder);
        }

        return hidden.ToString();
    }

    // Letter case is ignored. Form encoding writes a space as a plus sign, so those two count as the same character too.
    private static string Fold(string text) => text.Replace('+', ' ').ToUpperInvariant();

    // Marks each copy that begins with the first `length` characters of the pattern, for as long as it matches.
    private static void Mark(DecodedText source, string text, string pattern, int length, ref bool[]? isHidden)
    {
        for (var end = 0; text.AsSpan(end).IndexOf(pattern.AsSpan(0, length)) is >= 0 and var skipped;)
        {
            var start = end + skipped;
            end = start + text.AsSpan(start).CommonPrefixLength(pattern);

            // Two characters can differ only in the second half of a surrogate pair, which isn't valid text by itself.
            if (end < text.Length && char.IsLowSurrogate(text[end])) end++;
            isHidden ??= new bool[source.OffsetOf(text.Length)];
            isHidden.AsSpan(source.OffsetOf(start)..source.OffsetOf(end)).Fill(true);
        }
    }

    private void Mark(DecodedText source, ref bool[]? isHidden)
    {
        var text = Fold(source.Text);
        foreach (var pattern in _patterns)
        {
            Mark(source, text, pattern, pattern.Length, ref isHidden);
            if (pattern.Length > StartLength) Mark(source, text, pattern, StartLength, ref isHidden);
        }
    }
}
