namespace Swim.Core.Membership;

/// <summary>
/// What an operator says of a member beside what the cluster must know: <c>KEY=VALUE</c>, several apart by commas.
/// Nodes act only on <c>region</c>. One text has one form, ascending by key, so that nodes can compare it.
/// </summary>
public static class MemberTags
{
    /// <summary>What is wrong with <paramref name="tags"/>, as the end of a sentence about them; null when nothing is.</summary>
    public static string? FaultIn(string tags)
    {
        var keys = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var item in Items(tags))
        {
            var key = KeyOf(item);
            if (key.Length == item.Length) return $"has '{item}', which is not a tag: write KEY=VALUE, and commas between several.";
            if (key.Length == 0 || !key.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '/')) return $"has the key '{key}': use letters, digits, '.', '_', '-' and '/'.";
            if (item.Any(char.IsControl)) return $"has a control character in '{key}': leave it out.";
            if (!keys.Add(key)) return $"has the key '{key}' twice: keep one.";
        }

        return null;
    }

    /// <summary>The one form of <paramref name="tags"/>, in which <see cref="FaultIn"/> finds no fault.</summary>
    public static string Ordered(string tags) => string.Join(',', Items(tags).OrderBy(KeyOf, StringComparer.Ordinal));

    /// <summary>The value of <c>region</c>; null where there is none.</summary>
    public static string? RegionOf(string tags) =>
        PairsOf(tags).FirstOrDefault(static tag => tag.Key.Equals("region", StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Each key with its value.</summary>
    public static IEnumerable<KeyValuePair<string, string>> PairsOf(string tags) =>
        Items(tags).Select(static item => KeyValuePair.Create(KeyOf(item), item[(KeyOf(item).Length + 1)..]));

    private static string[] Items(string tags) => tags.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static string KeyOf(string item) => item.IndexOf('=', StringComparison.Ordinal) is >= 0 and var end ? item[..end] : item;
}
