namespace Swim.Core.Membership;

/// <summary>
/// Parses and validates the tags that an operator can set on a member: <c>KEY=VALUE</c> pairs, separated by commas. Only the <c>region</c>
/// tag affects how nodes behave. The canonical form is ordered by key, so that nodes can compare tags as text.
/// </summary>
internal static class MemberTags
{
    /// <summary>
    /// Returns an error message for <paramref name="tags"/> that completes a sentence about them, or null if they are valid.
    /// </summary>
    public static string? FaultIn(string tags)
    {
        var keys = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var item in Items(tags))
        {
            var key = KeyOf(item);
            if (key.Length == item.Length) return $"has '{item}', which is not a tag: write KEY=VALUE, and commas between several.";
            if (key.Length == 0 || !key.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '/'))
                return $"has the key '{key}': use letters, digits, '.', '_', '-' and '/'.";
            if (item.Any(char.IsControl)) return $"has a control character in '{key}': leave it out.";
            if (!keys.Add(key)) return $"has the key '{key}' twice: keep one.";
        }

        return null;
    }

    /// <summary>Returns the canonical form of <paramref name="tags"/>, which must be valid according to <see cref="FaultIn"/>.</summary>
    public static string Ordered(string tags) => string.Join(',', Items(tags).OrderBy(KeyOf, StringComparer.Ordinal));

    /// <summary>Returns the value of the <c>region</c> tag, or null if there is none.</summary>
    public static string? RegionOf(string tags) =>
        PairsOf(tags).FirstOrDefault(static tag => tag.Key.Equals("region", StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Returns each key with its value.</summary>
    public static IEnumerable<KeyValuePair<string, string>> PairsOf(string tags) =>
        Items(tags).Select(static item => KeyValuePair.Create(KeyOf(item), item[(KeyOf(item).Length + 1)..]));

    private static string[] Items(string tags) => tags.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static string KeyOf(string item) => item.IndexOf('=', StringComparison.Ordinal) is >= 0 and var end ? item[..end] : item;
}
