using System.Text.RegularExpressions;

namespace Swim.Core.Workflows;

/// <summary>
/// Formats paths and names from a document for error messages. The text comes from users, so it is kept short and on one line.
/// </summary>
internal static partial class DocumentPath
{
    private const int NameLengthMax = 64;

    /// <summary>Formats the path step for a member: <c>.name</c>, or <c>["odd name"]</c> if the name needs quotes.</summary>
    public static string Member(string name) => PlainNamePattern().IsMatch(name) ? "." + Shorten(name) : $"[\"{Shorten(name)}\"]";

    /// <summary>Replaces control characters, and truncates the text if it is too long to display.</summary>
    public static string Shorten(string text)
    {
        var truncated = text.Length <= NameLengthMax
            ? text
            : text[..(char.IsHighSurrogate(text[NameLengthMax - 1]) ? NameLengthMax - 1 : NameLengthMax)] + "...";
        return string.Create(truncated.Length, truncated, static (span, from) =>
        {
            for (var i = 0; i < span.Length; i++) span[i] = char.IsControl(from[i]) ? '?' : from[i];
        });
    }

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_-]*$", RegexOptions.CultureInvariant)]
    private static partial Regex PlainNamePattern();
}
