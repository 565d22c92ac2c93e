using System.Buffers;
using System.Text;

#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Defines the comma-separated list that names the sensitive JSON members of a run, such as <c>password,card.number</c>. A path matches
/// each member whose own path ends with it, ignoring case, underscores, hyphens and array indexes. Swim.Client compiles this file
/// too.
/// </summary>
internal static class SensitivePaths
{
    /// <summary>The header that holds the list. A header doesn't affect a workflow's ID, its keys or its replay.</summary>
    public const string Header = "swim-sensitive";

    /// <summary>The path that matches every value.</summary>
    public const string All = "*";

    /// <summary>An entry of a handler's declaration that names no member, but says that the result has no marked members.</summary>
    public const string UnmarkedResult = "swim-unmarked-result";

    /// <summary>The request header with which the dashboard and the CLI ask a node to mask its response.</summary>
    public const string MaskingHeader = "swim-mask";

    /// <summary>The maximum size of a list, which is half of what all headers of a run can have.</summary>
    public const int BytesMax = 2 << 10;

    private static readonly SearchValues<char> Punctuation = SearchValues.Create(";\r\n[]\"'$*0123456789");

    /// <summary>Returns the path of a member. <paramref name="parent"/> is empty at the top level.</summary>
    public static string PathOf(string parent, string name) => (parent.Length == 0 ? name : $"{parent}.{name}").Replace(',', '.').Trim();

    /// <summary>Returns the form in which paths are compared. Workers read an argument under any of the spellings that share it.</summary>
    public static string Fold(string path) =>
        path.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal).ToUpperInvariant();

    /// <summary>Returns true if a marked path matches a member's path. Both must be folded.</summary>
    public static bool Matches(string path, string marked) => marked == All
        || (path.EndsWith(marked, StringComparison.Ordinal) && (path.Length == marked.Length || path[^(marked.Length + 1)] == '.'));

    /// <summary>Returns true if an entry of a list is a single line that names a member, or all members.</summary>
    public static bool IsValidEntry(string entry) =>
        !entry.Any(char.IsControl) && (entry.Any(char.IsAsciiDigit) || Simplify(entry.Replace(',', '.').Replace(';', '.')).Length > 0);

    public static string[] Split(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Returns the paths that a list means. People also write it as a JSON array, in JSONPath, or with other separators. Each entry is
    /// included literally too, because a member's name can contain any character.
    /// </summary>
    public static string[] Interpret(string list) => list.AsSpan().ContainsAny(Punctuation)
        ? [.. Split(list).Union(list.Split([',', ';', '\r', '\n']).Select(Simplify).Where(static path => path.Length > 0))]
        : Split(list);

    /// <summary>Returns the sorted list of these paths, or <see cref="All"/> if the list would be too long.</summary>
    public static string Join(IEnumerable<string> paths)
    {
        var list = string.Join(',', paths.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
        return Encoding.UTF8.GetByteCount(list) > BytesMax ? All : list;
    }

    public static string Union(string first, string second) =>
        second.Length == 0 || second == first ? first : Join([.. Split(first), .. Split(second)]);

    /// <summary>
    /// Removes quotes, array indexes, the root and wildcards. A path matches at any depth, so the names before a wildcard can be left out.
    /// </summary>
    public static string Simplify(string entry)
    {
        var names = entry.Replace("[*]", ".", StringComparison.Ordinal).Split(['.', '[', ']', '"', '\''], StringSplitOptions.TrimEntries)
            .Where(static name => name != "$" && !name.All(char.IsAsciiDigit)).ToList();
        while (names is [.., All]) names.RemoveAt(names.Count - 1);
        if (names.Count == 0) return entry.Contains(All, StringComparison.Ordinal) ? All : "";
        return string.Join('.', names.Skip(names.LastIndexOf(All) + 1));
    }
}
