using Swim.Client.Syntax;

namespace Swim.Client.Hosting.Settings;

/// <summary>Finds the setting that the author of a misspelled or misplaced configuration key probably meant.</summary>
internal static class SettingSuggestion
{
    /// <summary>
    /// Returns a sentence that suggests the path whose last key is nearest to <paramref name="key"/>, or null if none is similar.
    /// </summary>
    public static string? For(string key, IEnumerable<string> paths) =>
        Within(Math.Min(Math.Max(2, key.Length / 3), key.Length / 2), key, paths);

    /// <summary>Like <see cref="For"/>, but allows at most one typo in a long name, because the key may be the application's own.</summary>
    public static string? ForTypo(string key, IEnumerable<string> paths) => Within(key.Length > 6 ? 1 : 0, key, paths);

    private static string? Within(int editsMax, string key, IEnumerable<string> paths)
    {
        var nearest = paths.Select(path => (Path: path, Edits: EditDistance.Between(key, path[(path.LastIndexOf(':') + 1)..])))
            .Where(candidate => candidate.Edits <= editsMax).OrderBy(static candidate => candidate.Edits).FirstOrDefault();
        return nearest.Path is null ? null : $"Did you mean {nearest.Path}?";
    }
}
