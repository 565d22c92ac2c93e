using System.Text;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Detects the Base64 and hexadecimal forms of sensitive values, also within a longer encoded text such as a Basic authorization header.
/// Instances are immutable. Swim.Client compiles this file too.
/// </summary>
internal sealed class SensitiveEncodings
{
    // A value is recognized by the encoding of this many of its UTF-8 bytes.
    private const int StartBytes = 24;

    private readonly string[] _base64;
    private readonly string[] _hex;

    public SensitiveEncodings(IEnumerable<string> values)
    {
        var starts = values.Select(Encoding.UTF8.GetBytes).Where(static bytes => bytes.Length >= SensitiveCopies.ValueLengthMin)
            .Select(static bytes => bytes[..Math.Min(bytes.Length, StartBytes)]).ToList();
        _base64 = [.. starts.SelectMany(static bytes => Enumerable.Range(0, 3).Select(offset => Base64Of(bytes, offset)))];
        _hex = [.. starts.Select(static bytes => Convert.ToHexString(bytes))];
    }

    public bool AreIn(string text)
    {
        if (_hex.Length == 0 || text.Length < SensitiveCopies.ValueLengthMin) return false;
        var base64 = new DecodedText(text).DecodeJson().DecodeUrl().Text.Replace('-', '+').Replace('_', '/');
        var hex = text.Replace("-", "", StringComparison.Ordinal).ToUpperInvariant();
        return Array.Exists(_base64, form => base64.Contains(form, StringComparison.Ordinal))
            || Array.Exists(_hex, form => hex.Contains(form, StringComparison.Ordinal));
    }

    // Base64 encodes groups of three bytes, so a value has one form for each offset in a group. The characters at both ends that also
    // depend on the neighboring bytes are left out.
    private static string Base64Of(byte[] bytes, int offset)
    {
        byte[] shifted = [.. new byte[offset], .. bytes];
        return Convert.ToBase64String(shifted)[(((8 * offset) + 5) / 6)..(8 * shifted.Length / 6)];
    }
}
